import QuloudPresentation
import QuloudServices

extension Route {
    /// The snapshots of a set, and what becomes of them.
    static let history: [Route] = [
        .get("failed-files") { try await $0.report(FailedFilesRequest(set: try $0.parameter("set"))) },
        .get("runs") { try await $0.report(BackupRunsRequest(set: try $0.parameter("set"))) },
        .post("pin", .session) { call in
            let body = try call.body(Snapshots.self)
            // The next backup may forget a snapshot that has lost its pin.
            if body.isPinned == false { try await call.require(.password) }
            return try await call.report(PinRequest(snapshots: body.snapshots, isPinned: body.isPinned ?? true))
        },
        .post("forget", .password) { call in
            let report = try await call.perform(ForgetRequest(snapshots: try call.body(Snapshots.self).snapshots))
            return .outcome(report, "forgot \(HumanText.count(report.forgotten.count, "snapshot"))", report.shortfall)
        },
        .post("prune", .password) { call in
            struct Body: Decodable { let dropsUnfinished: Bool? }
            let request = PruneRequest(dropsUnfinished: try call.body(Body.self).dropsUnfinished ?? false)
            return try call.begin("Prune", request) { ($0.text, nil) }
        },
        .post("recovery/without", .password) { call in
            struct Body: Decodable { let name: String }
            let report = try await call.perform(GiveUpSourcesRequest([try call.body(Body.self).name]))
            return .outcome(report, report.outcome)
        },
        .get("forgotten") { try await $0.report(SnapshotsRequest(areForgotten: true)) },
        .post("undelete", .session) { call in
            struct Body: Decodable { let snapshot: String }
            let request = UndeleteRequest(snapshot: try call.body(Body.self).snapshot)
            return try call.begin("Undelete", request) { ($0.text(.current), $0.loss) }
        },
        .post("accept", .password) { call in
            struct Body: Decodable { let set: String }
            let report = try await call.perform(AcceptRequest(try call.body(Body.self).set))
            return .outcome(report, report.text(.current))
        },
    ]

    private struct Snapshots: Decodable {
        let snapshots: [String]
        let isPinned: Bool?
    }
}
