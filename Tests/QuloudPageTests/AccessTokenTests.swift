import QuloudCore
import Testing

@testable import QuloudPage

@Suite struct AccessTokenTests {
    private static let routes: [(HTTPRequest.Method, String)] = [
        (.post, "logs/x/events"), (.get, "logs/x/events"), (.get, "logs/x/events/1/proof"),
        (.post, "databases/x/backup"),
        (.get, "databases/x/versions"), (.get, "databases/x/content"), (.post, "databases/x/restore"),
        (.put, "vaults/x/objects/a"), (.get, "vaults/x/objects/a"), (.get, "vaults/x/objects"),
    ]

    private func opened(_ right: AccessToken.Right, _ kind: AccessToken.Kind, _ subject: String = "x") throws -> [Int] {
        let token = AccessToken.make("agent", right, kind, subject, now: Timestamp(seconds: 1), lasting: nil).token
        return try Self.routes.enumerated().filter { _, route in
            let request = try #require(HTTPRequest(route.0, "/api/v1/" + route.1, headers: [:]))
            return token.permits(try #require(DataRoute(request)))
        }.map(\.offset)
    }

    @Test(arguments: [("ask", AccessToken.Right.ask), ("jobs", .jobs), ("jobs/1/proof", .jobs)])
    func questionsNeedARightThatOpensNothingElse(path: String, right: AccessToken.Right) throws {
        let request = try #require(
            HTTPRequest(path.hasSuffix("proof") ? .get : .post, "/api/v1/vaults/x/" + path, headers: [:]))
        #expect(DataRoute(request)?.right == right)
        for kind in AccessToken.Kind.allCases { #expect(try opened(right, kind) == []) }
    }

    @Test func aTokenOpensOneThingInOneDirection() throws {
        let found = try AccessToken.Kind.allCases.flatMap { try [opened(.append, $0), opened(.read, $0)] }
        #expect(found == [[0], [1, 2], [3], [4, 5], [7], [8, 9]], "token-opens-too-much")
        for kind in AccessToken.Kind.allCases { #expect(try opened(.read, kind, "X") == []) }
    }
}
