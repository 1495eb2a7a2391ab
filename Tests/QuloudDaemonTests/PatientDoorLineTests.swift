import QuloudCore
import QuloudTestKit
import QuloudTestTraits
import Synchronization
import Testing

@testable import QuloudDaemon
@testable import QuloudMembership

@Suite(.virtualTime) struct PatientDoorLineTests {
    /// Fails in the given ways, and then echoes.
    private final class Host: DoorLine {
        private let failures: Mutex<[FabricError.Kind]>

        init(_ failures: [FabricError.Kind]) { self.failures = Mutex(failures) }

        func ask(_ message: [UInt8]) async throws(FabricError) -> [UInt8] {
            if let kind = failures.withLock({ $0.popLast() }) { throw FabricError(kind, "failed") }
            return message
        }
    }

    @Test func aHostThatDoesNotListenYetIsAskedAgain() async throws {
        #expect(try await PatientDoorLine(line: Host([.nobody]), time: TestTime.virtual).ask([7]) == [7])
    }

    @Test(arguments: [[FabricError.Kind.timeout], Array(repeating: .nobody, count: 1000)])
    func aTimeoutOrAnAbsentHostIsReported(failures: [FabricError.Kind]) async {
        await #expect(throws: FabricError(failures[0], "failed")) {
            try await PatientDoorLine(line: Host(failures), time: TestTime.virtual).ask([7])
        }
    }
}
