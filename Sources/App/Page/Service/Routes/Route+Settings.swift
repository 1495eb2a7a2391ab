import QuloudCore
import QuloudPresentation
import QuloudServices

extension Route {
    /// The configuration file, and the folders that it can name.
    static let settings: [Route] = [
        .get("settings", .session) { .json(try await $0.administration.settings()) },
        .get("folders", .session) { .json(try await $0.administration.folder(at: try $0.parameter("path"))) },
        .post("settings", .session) { try await apply($0) { .values($0.values ?? [:]) } },
        .post("sets/add", .session) { try await apply($0) { .addSet(try $0.named(), $0.values ?? [:]) } },
        .post("sets/edit", .session) { try await apply($0) { .editSet(try $0.named(), $0.values ?? [:]) } },
        .post("sets/remove", .session) { try await apply($0) { .removeSet(try $0.named()) } },
        .post("sets/preview", .session, preview),
        .post("sets/forecast", .session, forecast),
        .post("sets/excludes", .session) { call in
            struct Body: Decodable { let paths: [String], patterns: [String], ignoresCase: Bool? }
            let body = try call.body(Body.self)
            guard body.paths.allSatisfy({ $0.hasPrefix("/") }) else {
                throw Failure(.usage, "the paths must be absolute")
            }
            return try await call.report(
                ExcludePreviewRequest(paths: body.paths, patterns: body.patterns, ignoresCase: body.ignoresCase == true)
            )
        },
        .post("dumps/connect", .session) { call in
            struct Body: Decodable { let url: String, secret: String? }
            let body = try call.body(Body.self)
            try await call.administration.connect(toDatabase: body.url, password: body.secret)
            return .empty
        },
        .post("settings/preview", .session, previewUploads),
        .post("channels/add", .session) { call in
            try await apply(call) { .addChannel(try $0.named(), $0.values ?? [:], secret: $0.secret) }
        },
        .post("channels/edit", .session) { call in
            try await apply(call) { .editChannel(try $0.named(), $0.values ?? [:], secret: $0.secret) }
        },
        .post("channels/remove", .session) { try await apply($0) { .removeChannel(try $0.named()) } },
        .post("channels/test", .session) { call in
            try await call.report(NotifyTestRequest(names: [try call.body(Edit.self).named()]))
        },
        .post("reload", .session) { call in
            await (try call.administration).reload()
            return .empty
        },
    ]

    private struct Edit: Decodable {
        let revision: String?
        let name: String?
        let values: SettingValues?
        let secret: String?

        func named() throws(Failure) -> String {
            guard let name, !name.isEmpty else { throw Failure(.usage, "the name is missing") }
            return name
        }
    }

    private static func apply(_ call: Call, _ make: (Edit) throws -> SettingsChange) async throws -> HTTPResponse {
        let edit = try call.body(Edit.self)
        guard let revision = edit.revision else {
            throw Failure(.usage, "\"revision\" is missing", hint: "take it from GET /api/v1/settings")
        }
        let change = try make(edit)
        try await requireHolders(for: edit.values ?? [:], call)
        if case .editSet(let name, let values) = change, let newName = values["name"]?.first, newName != name {
            try await call.perform(SnapshotsRequest()).requireNone(ofSet: newName)
        }
        if try await changesRetention(change, call) { try await call.require(.password) }
        return .json(try await call.administration.apply(change, to: revision))
    }

    /// Each piece needs a machine of its own.
    private static func requireHolders(for values: SettingValues, _ call: Call) async throws {
        guard let text = (values["owner.pieces"] ?? values["pieces"])?.first,
            let needed = text.split(whereSeparator: { !$0.isNumber }).dropFirst().first.flatMap({ Int($0) })
        else { return }
        let stores = try await call.perform(StatusRequest()).owner?.stores ?? []
        let known =
            try await call.service.overlook.friends(within: .zero).count + stores.count(where: \.countsTowardsQuorum)
        guard known < needed else { return }
        throw Failure(
            .usage, "\"\(text.prefix(20))\" needs \(needed) other machines, and you have \(known)",
            hint: "nothing was changed; choose fewer pieces, or invite more members first")
    }

    /// A new policy can forget snapshots as surely as `forget` does.
    private static func changesRetention(_ change: SettingsChange, _ call: Call) async throws -> Bool {
        switch change {
        case .addSet(let name, _), .editSet(let name, _):
            let (old, new) = try await call.administration.retention(of: name, after: change)
            guard new != old, !new.isEmpty else { return false }
            return try await call.perform(SnapshotsRequest()).contains { $0.set == name }
        default: return false
        }
    }

    /// What a change of the node's redundancy, or that of the named set, would upload.
    private static func previewUploads(_ call: Call) async throws -> HTTPResponse {
        struct Preview: Encodable { let uploads: String? }
        let edit = try call.body(Edit.self)
        let change: SettingsChange = edit.name.map { .editSet($0, edit.values ?? [:]) } ?? .values(edit.values ?? [:])
        try await requireHolders(for: edit.values ?? [:], call)
        let stored = try await call.perform(StatusRequest()).owner?.sealedBytes ?? 0
        return .json(Preview(uploads: try await call.administration.uploads(after: change, storedBytes: stored)))
    }

    /// How much would go where after an edit, or for a new set.
    private static func forecast(_ call: Call) async throws -> HTTPResponse {
        let edit = try call.body(Edit.self)
        let (name, values) = (try edit.named(), edit.values ?? [:])
        let isNew = try await !call.administration.settings().sets.contains { $0.name == name }
        let set = try await call.administration.set(name, after: isNew ? .addSet(name, values) : .editSet(name, values))
        let now = Timestamp(milliseconds: TimeText.current.now)
        return try await call.report(SetForecastRequest(set, formerName: name, within: .seconds(15), now: now))
    }

    /// Which snapshots of a set its policy would keep after an edit. A new set adopts those that have its name.
    private static func preview(_ call: Call) async throws -> HTTPResponse {
        let edit = try call.body(Edit.self)
        let name = try edit.named()
        let values = edit.values ?? [:]
        let isNew = try await !call.administration.settings().sets.contains { $0.name == name }
        let change: SettingsChange = isNew ? .addSet(name, values) : .editSet(name, values)
        let rule = try await call.administration.retention(of: name, after: change).new
        guard !rule.isEmpty, try await call.perform(SnapshotsRequest()).contains(where: { $0.set == name }) else {
            return .json([ForgetByRuleReport.Judged]())
        }
        return .json(
            try await call.perform(ApplyPolicyRequest(rule, sets: [name], isDry: true)).sets.flatMap(\.snapshots))
    }
}
