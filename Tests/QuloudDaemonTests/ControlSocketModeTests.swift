import Glibc
import QuloudCore
import QuloudServices
import QuloudSystem
import QuloudTestKit
import Testing

@testable import QuloudControl
@testable import QuloudDaemon

@Suite struct ControlSocketModeTests {
    private struct NoService: OperationRunner {
        func perform<Wanted: Operation>(_ operation: Wanted, emit: @escaping Emit) async throws -> Wanted.Report {
            throw Failure(.failed, "nothing is done here")
        }
    }

    @Test func theSocketIsForItsUserAlone() async throws {
        try await withTemporaryFolder { folder in
            let path = folder + "/control.sock"
            let server = try ControlServer(
                path: path, service: NoService(), operations: NodeExtensions.operations)
            var status = stat()
            #expect(stat(path, &status) == 0)
            #expect(status.st_mode & 0o777 == 0o600)
            let client = try #require(ControlClient(path: path))
            await #expect(throws: Failure(.failed, "nothing is done here")) {
                try await client.perform(StatusRequest()) { _ in }
            }
            await server.drain()
        }
    }
}
