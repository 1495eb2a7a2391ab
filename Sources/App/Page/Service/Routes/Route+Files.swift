import QuloudArchive
import QuloudCore
import QuloudPresentation
import QuloudServices
import Synchronization

extension Route {
    /// Browsing, downloading and restoring.
    static let files: [Route] = [
        .get("snapshots") { try await $0.report(SnapshotsRequest()) },
        .get("snapshots/*/entries", .key, entries),
        .get("snapshots/*/sizes", .key, sizes),
        .get("compare", .key, compare),
        .get("find") { call in
            let (entries, report) = try await call.service.find(call.request.text("for") ?? "", atMost: 1000)
            return .json(
                Found(entries: entries.map(EncodedEntry.init), found: report.entries, snapshots: report.snapshots))
        },
        .get("versions") { call in
            guard let path = call.request.query["path"] else { throw Failure(.usage, "\"path\" is missing") }
            return .json(try await call.service.versions(of: RawText(bytes: path)).map(EncodedEntry.init))
        },
        .post("download", bodyMax: selectionBodyMax) { call in
            struct Link: Encodable { let address: String, warnings: [String] }
            let wanted = try call.body(Selection.self)
            let download = Download(entries: try wanted.looks(), format: wanted.format ?? .tar)
            let warnings = try await call.service.warnings(about: download)
            return .json(Link(address: "/download/\(call.service.access.ticket(for: download))", warnings: warnings))
        },
        .post("restore", .key, bodyMax: selectionBodyMax, restore),
    ]

    /// For the routes that take a selection, which may be a whole page of long paths.
    static let selectionBodyMax = 8 << 20

    private struct Found: Encodable {
        let entries: [EncodedEntry]
        let found: Int
        let snapshots: Int
    }

    private struct Selection: Decodable {
        let snapshot: String
        let path: EncodedPath?
        let paths: [EncodedPath]?
        let target: String?
        let overwrite: Bool?
        let format: ArchiveFormat?

        func looks() throws -> [LookRequest] {
            let all = (paths ?? []) + [path].compactMap(\.self)
            guard !all.isEmpty else { throw Failure(.usage, "\"path\" or \"paths\" is missing") }
            return try all.map { LookRequest(snapshot: snapshot, path: try $0.raw()) }
        }
    }

    private static func entries(_ call: Call) async throws -> HTTPResponse {
        struct Entries: Encodable {
            let entries: [EncodedEntry]
            /// Give it as `after` to get what follows.
            let next: RawText?
        }
        guard let snapshot = try await call.perform(SnapshotsRequest()).first(where: { $0.id == call.subject }) else {
            throw Failure(.notFound, "no such snapshot", hint: "list the snapshots with GET /api/v1/snapshots")
        }
        let query = call.request.query.mapValues { RawText(bytes: $0) }
        let entries = try await call.service.entries(of: query["path"], in: snapshot, after: query["after"])
        let isFull = query["path"] != nil && entries.count == FolderRequest.pageSize
        return .json(Entries(entries: entries.map(EncodedEntry.init), next: isFull ? entries.last?.path : nil))
    }

    private static func restore(_ call: Call) async throws -> HTTPResponse {
        let wanted = try call.body(Selection.self)
        let target = try RestoreGuard.target(wanted.target)
        if wanted.overwrite == true { try await call.require(.password) }
        let request = RestoreRequest(
            snapshot: wanted.snapshot, paths: try wanted.looks().map(\.path), target: target,
            overwrite: wanted.overwrite == true)
        try await RestoreGuard(call: call).check(request)
        return try call.begin("Restore to \(target)", request) { $0.outcome }
    }

    private static func sizes(_ call: Call) async throws -> HTTPResponse {
        struct Size: Encodable { let path: RawText, encodedPath: String, files: Int, bytes: Int64 }
        let folder = call.request.query["path"].map { RawText(bytes: $0) }
        let sizes = try await call.perform(FolderSizesRequest(snapshot: call.subject, path: folder))
        return .json(sizes.map { Size(path: $0.path, encodedPath: $0.path.encoded, files: $0.files, bytes: $0.bytes) })
    }

    private static func compare(_ call: Call) async throws -> HTTPResponse {
        struct Comparison: Encodable { let report: CompareReport, entries: [EncodedEntry] }
        let request = CompareRequest(from: try call.parameter("from"), to: try call.parameter("to"))
        let found = Mutex<[EntryReport.Change?: [EntryReport]]>([:])
        let report = try await call.service.node.perform(request) { event in
            guard case .entries(let more) = event else { return }
            found.withLock { found in
                // Of each kind, so that many new files cannot hide a removed one.
                for entry in more where found[entry.change, default: []].count < 500 {
                    found[entry.change, default: []].append(entry)
                }
            }
        }
        let entries = found.withLock { $0.values.flatMap(\.self) }.sorted {
            $0.path.bytes.lexicographicallyPrecedes($1.path.bytes)
        }
        return .json(Comparison(report: report, entries: entries.map(EncodedEntry.init)))
    }
}
