import FoundationEssentials
import QuloudCore
import QuloudCrypto
import QuloudServices
import QuloudTestKit
import Synchronization
import Testing

@testable import QuloudPage

private final class Node: OperationRunner {
    let asked = Mutex(0)

    func perform<Wanted: Operation>(_ operation: Wanted, emit: @escaping Emit) async throws -> Wanted.Report {
        asked.withLock { $0 += 1 }
        throw Failure(.notFound, "there is no such thing")
    }
}

@Suite struct RouteRightTests {
    private let node = Node()
    private let time = ManualTime()
    private let access: Access
    private let service: PageService
    private static let token = "a permanent token of some length, for programs"

    init() {
        access = Access(time, SeededEntropy(seed: 5))
        service = PageService(
            node, access: access, time: time, version: "1", token: SHA256.hash(Array(Self.token.utf8)))
    }

    private func status(_ path: String, isAction: Bool = true, key: String?, _ body: String = "{}") async throws -> Int
    {
        var headers = ["host": "localhost", "content-type": "application/json"]
        headers["authorization"] = key.map { "Bearer \($0)" }
        let request = try #require(
            HTTPRequest(isAction ? .post : .get, "/api/v1/\(path)", headers: headers, body: Array(body.utf8)))
        return await service.answer(request, at: PageService.Door(RequestRule())).status
    }

    @Test func noRouteAnswersAStranger() async throws {
        for route in API.routes { #expect(try await status(route.path, isAction: route.isAction, key: nil) == 401) }
        #expect(node.asked.withLock { $0 } == 0)
    }

    @Test(arguments: [
        "settings", "sets/add", "sets/edit", "channels/add", "channels/edit", "members/invite", "shares/create",
        "password", "phrase",
        "phrase/verify", "restores/start", "restores/preview", "shares/open", "stores/add", "dumps/connect",
        "sets/excludes", "sets/forecast", "undelete", "stores/eject", "stores/resume", "stores/edit", "stores/keep",
    ])
    func theTokenGainsNoRights(path: String) async throws {
        #expect(try await status(path, key: Self.token) == 403)
    }

    @Test(arguments: [
        ("phrase", ""), ("forget", #""snapshots":["a"],"#), ("members/remove", #""name":"a","#),
        ("members/lost", #""name":"a","#), ("strangers/expel", #""name":"a","#),
        ("members/invite", #""name":"a","replaces":true,"#),
        ("restores/undo", #""restore":"a","#), ("staging/clear", ""), ("friends-data/move", #""disk":"/a","#),
        ("members/join", #""invitation":"a","#), ("accept", #""set":"a","#),
        ("stores/room", #""name":"a","kind":"unneeded","#), ("stores/replace", #""name":"a","by":"b","#),
        ("stores/remove", #""name":"a","#), ("accept-losses", ""),
        ("recovery/without", #""name":"a","#),
        ("prune", #""dropsUnfinished":true,"#),
        ("pin", #""snapshots":["a"],"isPinned":false,"#),
        ("vaults/trust", #""vault":"a","trustees":[],"#), ("vaults/entitle", #""vault":"a","card":"b","#),
        ("restore", #""snapshot":"a","path":"/a","target":"/b","overwrite":true,"#),
    ])
    func dangerousActionsAskForThePassword(path: String, fields: String) async throws {
        let key = try await access.login.setPassword("the right password")
        #expect(try await status(path, key: key, "{\(fields)\"x\":1}") == 403)
        #expect(try await status(path, key: key, "{\(fields)\"password\":\"a wrong one\"}") == 403)
        #expect(node.asked.withLock { $0 } == 0)
        #expect(try await status(path, key: key, "{\(fields)\"password\":\"the right password\"}") != 403)
    }

    @Test func onlyAFreshLinkResetsThePassword() async throws {
        let body = #"{"newPassword":"a new password"}"#
        let (lasting, stale) = (
            try await access.login.setPassword("the old password"), access.session(for: access.newCode())
        )
        time.advance(by: Access.resetGoodFor)
        for key in [lasting, stale] { #expect(try await status("password", key: key, body) == 403) }
        #expect(try await status("password", key: access.session(for: access.newCode()), body) == 200)
        for key in [lasting, stale] { #expect(try await status("jobs", isAction: false, key: key) == 401) }
    }

    @Test func everyRouteIsDocumented() throws {
        let text = try ["api"].map {
            try String(contentsOfFile: Checkout.path("docs/reference/\($0).md"), encoding: .utf8)
        }
        for route in API.routes {
            let path = route.path.replacing("*", with: "ID")
            #expect(text.contains { $0.contains("`\(path)`") || $0.contains("`\(path)?") }, "\(path)")
        }
    }
}
