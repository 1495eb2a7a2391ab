import QuloudCore
import QuloudOwner
import QuloudPage
import QuloudPresentation
import QuloudTestKit
import Synchronization
import Testing

@testable import QuloudDatabases
@testable import QuloudEventLogs
@testable import QuloudServices

/// A node that tells what it was asked, and knows nothing but its overview.
private final class Node: OperationRunner {
    let asked = Mutex<[String]>([])
    let searches = Mutex<[FindRequest]>([])
    private let overview: OverviewReport

    init(_ overview: OverviewReport) { self.overview = overview }

    func perform<Wanted: Operation>(_ operation: Wanted, emit: @escaping Emit) async throws -> Wanted.Report {
        if let search = operation as? FindRequest { searches.withLock { $0.append(search) } }
        if let nothing = [JournalEvent]() as? Wanted.Report { return nothing }
        guard let report = overview as? Wanted.Report else {
            asked.withLock { $0.append(Wanted.name) }
            throw Failure(.notFound, "there is no such thing")
        }
        return report
    }
}

private struct StartingNode: OperationRunner {
    func perform<Wanted: Operation>(_ operation: Wanted, emit: @escaping Emit) async throws -> Wanted.Report {
        throw Failure(.locked, "the node is starting")
    }
}

@Suite struct PageServiceTests {
    private static let secret = "/srv/secret/diary.txt"
    private let node = Node(Self.overview)
    private let access = Access(ManualTime(), SeededEntropy(seed: 3))
    private let service: PageService
    private let door = PageService.Door(RequestRule())

    init() { service = PageService(node, access: access, time: ManualTime(), version: "1") }

    /// Everything that may have a name of a file in it has one.
    private static var overview: OverviewReport {
        var owner = OwnerStatus(
            quorum: 2, snapshots: 3, unlearntSnapshots: 0, endedLeases: 0, lastSnapshotAt: 1, usualGapSeconds: nil,
            chunks: 9,
            sealedBytes: 9, valid: 18, unproved: 0, suspect: 0, lost: 0, graceSeconds: 1, pending: 0,
            chunksBelowQuorum: 0,
            chunksWithoutReplica: 0, chunksUnplaced: 0, headCopies: 2, lastAudit: nil, nextAudit: nil, holders: [])
        (owner.historyProblem, owner.brokerProblem) = (secret, secret)
        owner.hold = BackgroundHold(command: secret)
        owner.sets = [
            SetReport(name: "diaries", schedule: "daily 02:30", snapshots: 3, isRunning: false, problem: secret)
        ]
        (owner.logProblem, owner.sets[0].afterProblem) = (secret, secret)
        var folders = RecoverabilityFacts(.folders, secret, RestoreOutlook.Facts(), OwnerSettings())
        folders.shrunk = [.init(path: RawText(secret), snapshot: "3f9c", snapshotAt: 1)]
        let key = KeyAccess(vault: secret, person: secret, needed: 2, available: 1, problem: "too few trustees")
        owner.recoverability = Recoverability([folders], keys: [key], keptUntil: nil, site: "")
        let holder = HolderStatus(
            usage: HolderUsage(), problem: secret, unreadable: 0, capacityBytes: 0, freeBytes: 0, leavesAt: nil,
            dropped: [:])
        var machine = MachineStatus()
        machine.certificates = [.init(file: secret, endsAt: 0)]
        (machine.configurationChange, machine.recoveryGaps) = (.init(problem: secret), [.init(.unknown, name: secret)])
        machine.links = links
        let status = StatusReport(
            node: "8b1f", dataDirectory: secret, isRunning: true, waiting: secret, owner: owner, holder: holder,
            machine: machine)
        let friend = FriendOverview(node: NodeID.numbered(1).description, name: "garden", days: FriendOverview.noDays)
        var overview = OverviewReport(status: status, friends: [friend])
        overview.databases = [
            DatabaseReport(path: RawText(secret), set: "", snapshot: "", takenAt: 1, bytes: 9, sha256: "")
        ]
        overview.logs = [
            LogReport(name: "diary", events: 7, waiting: 2, waitsSince: 1, batches: 1, trimmedBefore: 0)
        ]
        return overview
    }

    /// Every address is in 192.168.77.0/24.
    private static var links: LinksStatus? {
        guard let ip = IPAddress(literal: "192.168.77.5") else { return nil }
        let (endpoint, text) = (Endpoint(ip, port: 4223), ip.description)
        var advice = ReachAdvice()
        (advice.ownAddresses, advice.mainAddress, advice.routerAddress, advice.seenAddress) = ([text], text, text, text)
        advice.mappings = [ReachAdvice.Mapping(.links, port: 4223, problem: "refused")]
        advice.broker = ReachAdvice.Broker(host: text, port: 4222, listenPort: 4222)
        let path = PeerPath.direct(endpoint, isLocal: true, isIncoming: false)
        return LinksStatus(
            port: 4223, addresses: [.endpoint(endpoint)], paths: [NodeID.numbered(1): path], advice: advice)
    }

    private func ask(_ method: HTTPRequest.Method, _ target: String, key: String? = nil, body: String = "") async -> (
        status: Int, text: String
    ) {
        var headers = ["host": "localhost:7856", "content-type": "application/json"]
        headers["authorization"] = key.map { "Bearer \($0)" }
        guard let request = HTTPRequest(method, target, headers: headers, body: Array(body.utf8)) else {
            return (0, "")
        }
        let response = await service.answer(request, at: door)
        guard case .bytes(let bytes) = response.body else { return (response.status, "") }
        return (response.status, String(decoding: bytes, as: UTF8.self))
    }

    @Test func aBrowserWaitsForANodeThatStarts() async throws {
        let service = PageService(StartingNode(), access: access, time: ManualTime(), version: "1")
        for (accept, type, hasScript) in [
            ("text/html,*/*", "text/html; charset=utf-8", true), ("*/*", "application/json", false),
        ] {
            let headers = ["host": "localhost:7856", "accept": accept]
            let request = try #require(HTTPRequest(.get, "/", headers: headers, body: []))
            let response = await service.answer(request, at: door)
            #expect(response.status == 409)
            #expect(response.headers["Content-Type"] == type)
            guard case .bytes(let body) = response.body else { throw CancellationError() }
            #expect(String(decoding: body, as: UTF8.self).contains("page.js") == hasScript)
        }
    }

    @Test(arguments: ["/", "/api/v1/overview", "/api/v1/status", "/metrics"])
    func strangersReadStatesAndNoNames(target: String) async throws {
        let (status, text) = await ask(.get, target)
        #expect(status == 200)
        #expect(!text.contains("diary"), "\(text)")
        #expect(text.contains("diaries"))
        guard target != "/metrics" else { return }
        let key = try #require(access.session(for: access.newCode()))
        #expect(await ask(.get, target, key: key).text.contains("diary"))
    }

    @Test(arguments: ["/api/v1/overview", "/api/v1/status"])
    func strangersReadPathsAndNoAddresses(target: String) async throws {
        let text = await ask(.get, target).text
        #expect(text.contains("\"direct\""))
        #expect(!text.contains("192.168.77."))
        let key = try #require(access.session(for: access.newCode()))
        #expect(await ask(.get, target, key: key).text.contains("192.168.77."))
    }

    /// The web UI shows commands as code only in hints.
    @Test func hiddenReasonsHaveNoMarkup() async {
        let text = await ask(.get, "/api/v1/overview").text
        #expect(text.contains("sign in"))
        #expect(!text.contains("`quloud page`"))
    }

    @Test func databasesAndLogsAreThere() async throws {
        let key = try #require(access.session(for: access.newCode()))
        let page = await ask(.get, "/api/v1/overview", key: key).text
        #expect(page.contains("\"databases\":[{") && page.contains("\"events\":7,\"name\":\"diary\""))
    }

    @Test(arguments: ["backup", "audit", "pause", "resume", "restore", "download", "leave", "unknown"])
    func strangersHaveNothingDone(action: String) async {
        let body = #"{"set":"diaries","seconds":1,"snapshot":"a","path":"/a","target":"/b"}"#
        for key in [nil, "", access.newCode()] {
            #expect(await ask(.post, "/api/v1/\(action)", key: key, body: body).status == 401)
        }
        #expect(node.asked.withLock { $0 } == [])
    }

    @Test(arguments: [
        "/files", "/search?for=a", "/api/v1/snapshots", "/api/v1/find?for=a", "/api/v1/jobs", "/api/v1/databases",
        "/api/v1/logs",
    ])
    func strangersSeeNoFiles(target: String) async {
        #expect(await ask(.get, target).status == 401)
        #expect(node.asked.withLock { $0 } == [])
    }

    @Test(arguments: ["/search", "/api/v1/find"]) func searchingIgnoresCase(place: String) async throws {
        let key = try #require(access.session(for: access.newCode()))
        for text in ["Beach", "*.JPG"] { _ = await ask(.get, "\(place)?for=\(text)", key: key) }
        let searches = node.searches.withLock { $0 }
        #expect(searches.flatMap(\.patterns).map(\.text) == ["*Beach*", "*.JPG"])
        #expect(searches.allSatisfy { $0.ignoresCase == true })
    }

    @Test func whoWasLetInIsHeard() async throws {
        let (status, text) = await ask(.post, "/api/v1/session", body: #"{"code":"\#(access.newCode())"}"#)
        #expect(status == 200)
        let key = try #require(text.split(separator: "\"").first { $0.count == 25 }.map(String.init))
        #expect(await ask(.post, "/api/v1/pause", key: key, body: #"{"seconds":60}"#).status == 404)
        #expect(node.asked.withLock { $0 } == ["pause"])
    }

    @Test func aDoorForOtherMachinesShowsNothing() async throws {
        let closed = PageService.Door(RequestRule(allowsNumbers: true), isClosed: true)
        for target in ["/", "/api/v1/status", "/api/v1/overview", "/changes", "/anything"] {
            let request = try #require(HTTPRequest(.get, target, headers: ["host": "192.168.1.2"]))
            let response = await service.answer(request, at: closed)
            #expect(response.status == 401)
        }
    }
}
