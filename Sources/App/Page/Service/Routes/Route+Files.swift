import QuloudCore
import QuloudPresentation
import QuloudServices

extension Route {
    /// Browsing, downloading and restoring.
    static let files: [Route] = [
        .get("snapshots") { try await $0.report(SnapshotsRequest()) },
        .get("snapshots/*/entries", .key, entries),
        .get("find") { call in
            let (entries, report) = try await call.service.find(call.request.text("for") ?? "", atMost: 1000)
            return .json(Found(entries: entries.map(Entry.init), found: report.entries, snapshots: report.snapshots))
        },
        .get("versions") { call in
            guard let path = call.request.query["path"] else { throw Failure(.usage, "\"path\" is missing") }
            return .json(try await call.service.versions(of: RawText(bytes: path)).map(Entry.init))
        },
        .post("download", bodyMax: selectionBodyMax) { call in
            let ticket = call.service.access.ticket(for: try call.body(Selection.self).looks())
            return .json(["address": "/download/\(ticket)"])
        },
        .post("restore", .key, bodyMax: selectionBodyMax, restore),
    ]

    /// For the routes that take a selection, which may be a whole page of long paths.
    static let selectionBodyMax = 8 << 20

    /// An entry, and its path in the form that requests take.
    private struct Entry: Encodable {
        let report: EntryReport

        init(_ report: EntryReport) { self.report = report }

        private enum CodingKeys: CodingKey { case encodedPath }

        func encode(to encoder: any Encoder) throws {
            try report.encode(to: encoder)
            var container = encoder.container(keyedBy: CodingKeys.self)
            try container.encode(PercentText.text(report.path.bytes).replacing("%2F", with: "/"), forKey: .encodedPath)
        }
    }

    private struct Found: Encodable {
        let entries: [Entry]
        let found: Int
        let snapshots: Int
    }

    private struct Selection: Decodable {
        let snapshot: String
        let path: EncodedPath?
        let paths: [EncodedPath]?
        let target: String?
        let overwrite: Bool?

        func looks() throws -> [LookRequest] {
            let all = (paths ?? []) + [path].compactMap(\.self)
            guard !all.isEmpty else { throw Failure(.usage, "\"path\" or \"paths\" is missing") }
            return try all.map { LookRequest(snapshot: snapshot, path: try $0.raw()) }
        }
    }

    private static func entries(_ call: Call) async throws -> HTTPResponse {
        struct Entries: Encodable {
            let entries: [Entry]
            /// Give it as `after` to get what follows.
            let next: RawText?
        }
        guard let snapshot = try await call.perform(SnapshotsRequest()).first(where: { $0.id == call.subject }) else {
            throw Failure(.notFound, "no such snapshot", hint: "list the snapshots with GET /api/v1/snapshots")
        }
        let query = call.request.query.mapValues { RawText(bytes: $0) }
        let entries = try await call.service.entries(of: query["path"], in: snapshot, after: query["after"])
        let isFull = query["path"] != nil && entries.count == FolderRequest.pageSize
        return .json(Entries(entries: entries.map(Entry.init), next: isFull ? entries.last?.path : nil))
    }

    private static func restore(_ call: Call) async throws -> HTTPResponse {
        let wanted = try call.body(Selection.self)
        guard let target = wanted.target, target.hasPrefix("/") else {
            throw Failure(
                .usage, "the target must be the absolute path of a folder on the node's machine",
                hint: "use a path such as /srv/restored")
        }
        if wanted.overwrite == true { try await call.require(.password) }
        let request = RestoreRequest(
            snapshot: wanted.snapshot, paths: try wanted.looks().map(\.path), target: RawText(target),
            overwrite: wanted.overwrite == true)
        try await RestoreGuard(call: call).check(request)
        return try call.begin("Restore to \(target)", request) { report in
            guard let kept = report.kept else { return (report.text(.current), report.shortfall) }
            // In the browser, keeping them is a choice and not an oversight.
            var rest = report
            rest.problems -= kept
            let text = "; kept \(HumanText.count(kept, "existing file")) with other content"
            return (report.text(.current) + text, rest.shortfall)
        }
    }
}
