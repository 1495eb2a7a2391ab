import QuloudTestKit
import Testing

@testable import QuloudNATS

/// A login that coincides with a reload of the server can get a joining node's permissions.
@Suite(.timeLimit(.minutes(10))) struct WrongPermissionsTests {
    enum Moment: CaseIterable, Sendable { case atLogin, afterSubscribing }

    private static func users(allowing subjects: String) -> String {
        "authorization { users: [ { user: u, password: pw, permissions: { subscribe: \"\(subjects)\" } } ] }"
    }

    @Test(arguments: NATSServers.all, Moment.allCases)
    func droppedSubscriptionsComeBack(_ binary: String, _ moment: Moment) async throws {
        let (right, wrong) = (Self.users(allowing: ">"), Self.users(allowing: "_INBOX.door.>"))
        let server = try await NATSServerProcess.start(binary, extra: moment == .atLogin ? wrong : right)
        let settings = NATSSettings(urls: [await server.url], credentials: .userPassword(user: "u", password: "pw"))
        let connection = try await NATSConnection.connect(settings)
        let requests = try await connection.subscribe("requests")
        _ = try? await connection.flush()
        if moment == .afterSubscribing { try await server.reload(extra: wrong) }
        // Wrong permissions last as long as the login, so they are still in force for the client's probe.
        for _ in 0..<300 {
            if try await connection.onQueue({ $0.isLoginDue }) { break }
            try await Task.sleep(for: .milliseconds(50))
        }
        try await server.reload(extra: right)

        var isHeard = false
        for _ in 0..<300 where !isHeard {
            try? await connection.publish("requests")
            isHeard = try await requests.next(until: .now + .milliseconds(100)) != nil
        }
        #expect(isHeard)
        await server.stop()
    }

    @Test(arguments: NATSServers.all)
    func anOrdinaryDenialKeepsTheConnection(_ binary: String) async throws {
        let server = try await NATSServerProcess.start(binary, extra: Self.users(allowing: "_INBOX.>"))
        let settings = NATSSettings(urls: [await server.url], credentials: .userPassword(user: "u", password: "pw"))
        let connection = try await NATSConnection.connect(settings)
        let requests = try await connection.subscribe("requests")
        #expect(try await requests.next(until: .now + .seconds(3)) == nil)
        try await connection.flush()
        #expect(server.folder.read("server.log").ranges(of: "Subscription Violation").count == 1)
        await server.stop()
    }
}
