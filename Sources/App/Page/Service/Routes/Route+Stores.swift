import QuloudCore
import QuloudPresentation
import QuloudServices

extension Route {
    /// The life of an own store after it has been added.
    static let stores: [Route] = [
        .post("stores/eject", .session) { call in
            let request = EjectStoreRequest(try call.body(NamedStore.self).name)
            return try call.begin("Eject of \(request.store)", request) { ("store " + $0.ejection(.current), nil) }
        },
        .post("stores/resume", .session) { call in
            try await call.report(StoresRequest(resuming: try call.body(NamedStore.self).name))
        },
        .post("stores/edit", .session) { call in
            struct Body: Decodable { let name: String, isOffSite: Bool?, awayMax: String? }
            let body = try call.body(Body.self)
            if let ambiguity = body.awayMax.flatMap(DurationText.ambiguity) { throw Failure(.usage, ambiguity) }
            let values = ["off_site": body.isOffSite.map(String.init), "away_max": body.awayMax]
            try await call.administration.stores.change(body.name, to: values.compactMapValues(\.self))
            return .empty
        },
        .get("stores/room", .session) { call in
            .json(RoomOffer(try await call.perform(RoomRequest(try call.parameter("name")))))
        },
        .post("stores/room", .password) { call in
            struct Body: Decodable { let name: String, kind: RoomChoice.Kind, backup: String?, snapshots: Int? }
            let (body, stores) = (try call.body(Body.self), try call.administration.stores)
            return try call.begin("Making room in \(body.name)") { emit in
                let report = try await stores.makeRoom(
                    in: body.name, by: body.kind, of: body.backup, upTo: body.snapshots, emit: emit)
                return (report.text, report.shortfall)
            }
        },
        .post("stores/replace", .password) { call in
            struct Body: Decodable { let name: String, by: String }
            let body = try call.body(Body.self)
            return .json(["warnings": try await call.administration.stores.beginReplacing(body.name, by: body.by)])
        },
        .post("stores/keep", .session) { call in
            try await call.administration.stores.stopReplacing(try call.body(NamedStore.self).name)
            return .empty
        },
        .get("stores/stranded", .session) { try await $0.report(StrandedDataRequest(try $0.parameter("name"))) },
        .post("stores/remove", .password) { call in
            struct Body: Decodable { let name: String, isForced: Bool? }
            let body = try call.body(Body.self)
            let removal = try await call.administration.stores.remove(body.name, isForced: body.isForced == true)
            return .outcome(removal.status, [removal.text, removal.advice].compactMap(\.self).joined(separator: "\n"))
        },
        .post("accept-losses", .password) { call in
            try call.begin("Repair", HealRequest(acceptsLosses: true)) { ($0.text, $0.shortfall) }
        },
    ]

    private struct NamedStore: Decodable { let name: String }
}

/// A `StoreRoomReport` with the words that the command prints.
private struct RoomOffer: Encodable {
    struct Choice: Encodable {
        let kind: RoomChoice.Kind
        let backup: String?
        let snapshots: Int
        let bytes: Int64
        let title: String
        let consequence: String
        let command: String
    }

    let choices: [Choice]
    let caveat: String?

    init(_ report: StoreRoomReport) {
        caveat = report.caveat
        choices = report.choices.map {
            Choice(
                kind: $0.kind, backup: $0.backup, snapshots: $0.snapshots.count, bytes: $0.bytes, title: $0.title,
                consequence: $0.consequence(.current), command: $0.command(for: report.store.name))
        }
    }
}
