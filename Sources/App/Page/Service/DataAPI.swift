import QuloudArchive
import QuloudCore
import QuloudCrypto
import QuloudDatabases
import QuloudEventLogs
import QuloudObjects
import QuloudPresentation
import QuloudServices
import QuloudSystem

/// The routes for logs, databases and objects, after the access check. docs/reference/openapi.json describes them.
struct DataAPI: Sendable {
    private struct Stored: Encodable {
        let snapshot: String
        let isProtected: Bool
        /// Why the backup is incomplete or not protected; nil if all is well.
        let problem: String?

        init(_ report: BackupReport) {
            (snapshot, isProtected, problem) = (report.snapshot, report.isProtected, report.shortfall?.message)
        }
    }

    private struct Restore: Decodable {
        let target: String
        let before: Int64?
        let overwrite: Bool?
    }

    let node: any OperationRunner
    let time: any TimeSource
    let route: DataRoute
    let request: HTTPRequest

    private var database: RawText { RawText(route.subject) }
    /// An uploaded database keeps its name, even if a local one of that name is backed up later.
    private var databaseFolder: RawText { RawText(route.subject.contains("/") ? "/" : Snapshot.uploadsFolder) }
    private var limited: OutageLimit { OutageLimit(node: node, time: time) }

    func answer() async throws -> HTTPResponse {
        try requireKnownParameters()
        switch route.action {
        case .ask: return try await ask()
        case .runJob: return try await runJob()
        case .getProof(let job): return try await proof(of: job)
        case .appendEvents: return .json(try await append())
        case .queryEvents: return try await query()
        case .proveEvent(let text):
            guard let number = UInt64(text) else { throw Failure(.usage, "the event's number must be a whole number") }
            return .json(try await perform(LogProveRequest(log: route.subject, number: number)))
        case .backUpDatabase:
            return .json(Stored(try await perform(DatabaseBackupRequest(database, from: databaseFolder))))
        case .listVersions: return .json(try await perform(DatabaseVersionsRequest(database, from: databaseFolder)))
        case .putDatabase: return .json(try await putDatabase(), status: 201)
        case .getDatabase: return try await getDatabase()
        case .restoreDatabase: return .json(try await restore())
        case .listObjects: return .json(try await perform(ObjectsRequest(in: route.subject)))
        case .putObject(let name):
            return .json(
                Stored(try await perform(PutObjectRequest(name, in: route.subject, content: request.body))), status: 201
            )
        case .getObject(let name):
            guard let object = try await perform(ObjectsRequest(in: route.subject, named: name)).first else {
                throw Failure(
                    .notFound, "the vault has no object of this name", hint: "GET the vault's objects to list them")
            }
            return try await file(object.path, in: object.snapshot)
        }
    }

    private func perform<Wanted: Operation>(_ operation: Wanted) async throws -> Wanted.Report {
        try await limited.perform(operation) { _ in }
    }

    // MARK: Parameters

    /// A misspelt filter must not return everything.
    private func requireKnownParameters() throws(Failure) {
        let known: [String] =
            switch route.action {
            case .getProof: ["hide"]
            case .appendEvents: ["upload"]
            case .queryEvents: ["from", "to", "after", "last", "limit", "wait"]
            case .getDatabase: ["before"]
            default: []
            }
        for name in request.query.keys.sorted()
        where !known.contains(name) && !(route.action == .queryEvents && name.hasPrefix("where.")) {
            throw Failure(
                .usage, "this route has no parameter \"\(name.plain(sizeMax: 64))\"", hint: "see docs/reference/api.md")
        }
    }

    private func number<Number: FixedWidthInteger>(_ name: String, from least: Number = .min) throws(Failure) -> Number?
    {
        guard request.query[name] != nil else { return nil }
        guard let number = request.text(name).flatMap({ Number($0) }), number >= least else {
            throw Failure(
                .usage, "\"\(name)\" must be a whole number" + (least == .min ? "" : " from \(least)"),
                hint: "times are milliseconds since 1970-01-01 UTC")
        }
        return number
    }

    private func flag(_ name: String) throws(Failure) -> Bool {
        guard request.query[name] != nil else { return false }
        guard let flag = request.text(name).flatMap(Bool.init) else {
            throw Failure(.usage, "\"\(name)\" must be true or false")
        }
        return flag
    }

    // MARK: Logs

    private func append() async throws -> LogAppendReport {
        let (events, uploads) = (try EventBody.events(in: request.body), try flag("upload"))
        // With the body in it, a key that is used again for other events cannot make them vanish.
        let key = request.headers["idempotency-key"].map {
            SHA256.hash(parts: "\(route.subject)\n\(request.token?.sha256 ?? "")\n\($0)\n", request.body).bytes
        }
        let number = (key ?? RandomSource.bytes(8)).prefix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
        var report = try await perform(LogAppendRequest(log: route.subject, key: number, events: events))
        guard uploads else { return report }
        do {
            let sent = try await perform(LogSendRequest(log: route.subject))
            (report.batch, report.root) = (sent.batch, sent.root)
        } catch let failure as Failure {
            throw Failure(
                .fabricUnreachable,
                "events \(report.first) to \(report.last) were appended, but not uploaded: \(failure.message)",
                hint: "the node keeps trying; repeat the request only with the same Idempotency-Key")
        }
        return report
    }

    private func query() async throws -> HTTPResponse {
        var query = LogQueryRequest(log: route.subject)
        (query.from, query.to, query.after) = (try number("from"), try number("to"), try number("after") ?? 0)
        (query.last, query.limit, query.waits) = (
            try number("last", from: 0), try number("limit", from: 1) ?? 1000, try flag("wait")
        )
        query.fields = request.query.filter { $0.key.hasPrefix("where.") }.map {
            [String($0.key.dropFirst("where.".count)), String(decoding: $0.value, as: UTF8.self)]
        }
        var runner = limited
        // Waiting for an event is no sign of an outage.
        if query.waits { runner.patience += .seconds(20) }
        let page = try await runner.perform(query) { _ in }
        let json: JSONValue = [
            "after": .integer(Int(clamping: page.after)), "events": .array(page.events.map { .text($0.json) }),
            "isEnd": .bool(page.isEnd),
        ]
        return HTTPResponse("application/json", .bytes(Array((json.text + "\n").utf8)))
    }

    // MARK: Databases and objects

    private func putDatabase() async throws -> Stored {
        guard let file = request.file else { throw Failure(.failed, "this node takes no uploads") }
        defer { withExtendedLifetime(file) {} }
        return Stored(try await perform(PutDatabaseRequest(route.subject, from: RawText(file.path))))
    }

    private func getDatabase() async throws -> HTTPResponse {
        let end: Int64 = try number("before") ?? .max
        guard
            let version = try await perform(DatabaseVersionsRequest(database, from: databaseFolder)).last(where: {
                $0.firstAt < end
            })
        else {
            throw Failure(
                .notFound, "the database has no backup from before that time", hint: "GET its versions to list them")
        }
        var response = try await file(version.path, in: version.snapshot)
        response.headers["Quloud-SHA256"] = version.sha256
        return response
    }

    private func restore() async throws -> DatabaseRestoreReport {
        let wanted = try request.json(Restore.self)
        guard wanted.target.hasPrefix("/") else {
            throw Failure(.usage, "the target must be an absolute path on the node's machine")
        }
        let restore = DatabaseRestoreRequest(
            database, from: databaseFolder, before: wanted.before, to: RawText(wanted.target),
            overwrite: wanted.overwrite ?? false
        )
        return try await perform(restore)[0]
    }

    private func file(_ path: RawText, in snapshot: String) async throws -> HTTPResponse {
        let dump = SnapshotDump(try await perform(LookRequest(snapshot: snapshot, path: path)), of: node)
        try await dump.requireContent(through: limited)
        return HTTPResponse(
            "application/octet-stream",
            .stream(size: dump.top.size) { stream in _ = try await dump.write { try await stream.write($0) } },
            headers: ["Content-Disposition": "attachment", "Quloud-Snapshot": snapshot]
        ).warning(of: [dump.caveats])
    }
}
