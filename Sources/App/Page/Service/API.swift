import FoundationEssentials
import QuloudCore
import QuloudDatabases
import QuloudEventLogs
import QuloudPresentation
import QuloudServices
import QuloudSharing

/// `/api/v1`: what the page shows and does, for programs. docs/reference/api.md describes it.
struct API: Sendable {
    let service: PageService
    private var node: any OperationRunner { service.node }
    private var jobs: Jobs { service.overlook.jobs }

    /// Whether there is something at this place, for whoever may see it.
    static func knows(_ place: [String]) -> Bool { place.starts(with: ["api", "v1"]) }

    // MARK: Letting in

    private struct Code: Decodable { let code: String }
    private struct Session: Encodable {
        let key: String
        let goodForSeconds: Double
    }

    static func letIn(_ request: HTTPRequest, _ access: Access) throws(Failure) -> HTTPResponse {
        guard let key = access.session(for: try read(Code.self, of: request).code) else {
            return .failure(
                401,
                Failure(
                    .usage, "this sign-in link has expired or was already used",
                    hint: "run `quloud page` to get a new one"))
        }
        return .json(Session(key: key, goodForSeconds: Access.sessionGoodFor.inSeconds))
    }

    /// Only JSON that says so: no form can send it.
    static func read<Value: Decodable>(_ type: Value.Type, of request: HTTPRequest) throws(Failure) -> Value {
        let isJSON = request.headers["content-type"]?.lowercased().hasPrefix("application/json") ?? false
        guard isJSON, let value = try? JSONDecoder().decode(type, from: Data(request.body)) else {
            throw Failure(
                .usage, "the request body must be JSON with the required fields",
                hint: "send it as application/json; see docs/reference/api.md for the fields")
        }
        return value
    }

    // MARK: For whoever was let in

    func answer(_ request: HTTPRequest) async throws -> HTTPResponse? {
        guard Self.knows(request.place) else { return nil }
        let place = Array(request.place.dropFirst(2))
        return request.method == .post ? try await act(place, request) : try await read(place, request)
    }

    private struct Entries: Encodable {
        let entries: [EntryReport]
        /// Give it as `after` to get what follows.
        let next: RawText?
    }
    private struct Found: Encodable {
        let entries: [EntryReport]
        let found: Int
        let snapshots: Int
    }

    private func read(_ place: [String], _ request: HTTPRequest) async throws -> HTTPResponse? {
        switch place {
        case ["snapshots"]: return .json(try await node.perform(SnapshotsRequest()) { _ in })
        case ["find"]:
            let (entries, report) = try await service.find(request.text("for") ?? "", atMost: 1000)
            return .json(Found(entries: entries, found: report.entries, snapshots: report.snapshots))
        case ["events"]:
            let after = request.text("after").flatMap { Int64($0) } ?? 0
            return .json(try await node.perform(EventsRequest(limit: 1000, after: after)) { _ in })
        case ["databases"]: return .json(try await node.perform(DatabasesRequest()) { _ in })
        case ["shares"]: return .json(try await node.perform(SharesRequest()) { _ in })
        case ["vaults"]: return .json(try await node.perform(VaultsRequest()) { _ in })
        case ["requests"]: return .json(try await node.perform(KeyRequestsRequest()) { _ in })
        case ["logs"]: return .json(try await node.perform(LogsRequest()) { _ in })
        case ["jobs"]: return .json(jobs.all.map(JobReport.init))
        case _ where place.count == 3 && place[0] == "snapshots" && place[2] == "entries":
            let all = try await node.perform(SnapshotsRequest()) { _ in }
            guard let snapshot = all.first(where: { $0.id == place[1] }) else {
                throw Failure(.notFound, "no such snapshot", hint: "list the snapshots with GET /api/v1/snapshots")
            }
            let path = request.query["path"].map { RawText(bytes: $0) }
            let entries = try await service.entries(
                of: path, in: snapshot, after: request.query["after"].map { RawText(bytes: $0) })
            let isFull = path != nil && entries.count == FolderRequest.pageSize
            return .json(Entries(entries: entries, next: isFull ? entries.last?.path : nil))
        default: return nil
        }
    }

    // MARK: Doing things

    private struct SetName: Decodable { let set: String }
    private struct Pause: Decodable { let seconds: Double }
    private struct Veto: Decodable { let request: String }
    private struct Place: Decodable {
        let snapshot: String
        /// As in an address: names may hold any byte.
        let path: String
        let target: String?

        func bytes() throws(Failure) -> RawText {
            guard let bytes = PercentText.bytes(path), bytes.first == UInt8(ascii: "/") else {
                throw Failure(.usage, "\"path\" must be an absolute, percent-encoded path")
            }
            return RawText(bytes: bytes)
        }
    }
    private struct Begun: Encodable { let job: Int }
    private struct Address: Encodable { let address: String }

    private func act(_ place: [String], _ request: HTTPRequest) async throws -> HTTPResponse? {
        switch place {
        case ["backup"]:
            let set = try Self.read(SetName.self, of: request).set
            return begun(
                try jobs.begin("Backup of \(set)", BackupRequest(set: set)) { report in
                    let files = HumanText.count(report.files, "file")
                    let new = HumanText.bytes(Int(report.newSealedBytes))
                    return ("backed up \(files), \(new) of new data", report.shortfall)
                })
        case ["audit"]:
            return begun(
                try jobs.begin("Audit", AuditRequest()) { report in
                    let first = report.text.split(separator: "\n").first.map(String.init) ?? ""
                    return (first, report.loss)
                })
        case ["pause"]:
            let span = Duration(reported: try Self.read(Pause.self, of: request).seconds)
            return .json(try await node.perform(PauseRequest(for: span)) { _ in })
        case ["resume"]: return .json(try await node.perform(PauseRequest(for: nil)) { _ in })
        case ["veto"]:
            let refused = try Self.read(Veto.self, of: request).request
            return .json(try await node.perform(VetoRequest(refused)) { _ in })
        case ["restore"]: return begun(try restore(Self.read(Place.self, of: request)))
        case ["download"]:
            let wanted = try Self.read(Place.self, of: request)
            let ticket = service.access.ticket(for: LookRequest(snapshot: wanted.snapshot, path: try wanted.bytes()))
            return .json(Address(address: "/download/\(ticket)"))
        case ["leave"]:
            service.access.leave(request)
            return .json([String: String]())
        default: return nil
        }
    }

    private func begun(_ job: Int) -> HTTPResponse { .json(Begun(job: job), status: 202) }

    private func restore(_ wanted: Place) throws(Failure) -> Int {
        guard let target = wanted.target, target.hasPrefix("/") else {
            throw Failure(
                .usage, "the target must be the absolute path of a folder on the node's machine",
                hint: "use a path such as /srv/restored")
        }
        let request = RestoreRequest(
            snapshot: wanted.snapshot, paths: [try wanted.bytes()], target: RawText(target), overwrite: false)
        return try jobs.begin("Restore to \(target)", request) { ($0.text(.current), $0.shortfall) }
    }
}

/// What came of something that was asked for.
private struct JobReport: Encodable {
    let job: Int
    let title: String
    let isDone: Bool
    let text: String
    let hint: String
    /// Whether something is to be done about it.
    let hasProblem: Bool

    init(_ job: Jobs.Job) {
        (self.job, title, isDone) = (job.number, job.title, job.outcome != nil)
        (text, hint) = (job.outcome?.text ?? job.note, job.outcome?.hint ?? "")
        hasProblem = job.outcome.map { $0.tone != "good" } ?? false
    }
}
