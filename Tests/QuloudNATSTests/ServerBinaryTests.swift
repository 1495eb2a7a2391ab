import Glibc
import QuloudNATS
import QuloudTestKit
import Testing

@Suite(.timeLimit(.minutes(10)), .enabled(if: !NATSServers.all.isEmpty, "needs nats-server"))
struct ServerBinaryTests {
    @Test func theConfiguredServerComesBeforeTheBundledOneAndThatBeforePath() async throws {
        let folder = try TestFolder()
        let server = try #require(NATSServers.all.first)
        let (configured, bundled, onPath) = (
            folder.path + "/configured", folder.path + "/bundled", folder.path + "/nats-server"
        )
        for path in [configured, bundled, onPath] { try #require(symlink(server, path) == 0) }
        func find(_ configured: String?) async throws -> String {
            try await ServerBinary.find(configured: configured, bundled: bundled, searchPath: folder.path).path
        }
        #expect(try await find(configured) == configured)
        #expect(try await find(nil) == bundled)
        await #expect(throws: BrokerError(.serverNotFound, "no executable found at /nonexistent")) {
            try await find("/nonexistent")
        }
        try #require(unlink(bundled) == 0)
        #expect(try await find(nil) == onPath)
    }
}
