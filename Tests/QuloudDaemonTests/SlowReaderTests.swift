import FoundationEssentials
import Glibc
import QuloudCore
import QuloudSystem
import QuloudTestKit
import Synchronization
import Testing

@testable import QuloudControl
@testable import QuloudDaemon
@testable import QuloudServices

@Suite struct SlowReaderTests {
    /// Lists entries until it is cancelled.
    private final class Endless: OperationRunner {
        let listed = Atomic(0)

        func perform<Wanted: Operation>(_ operation: Wanted, emit: @escaping Emit) async throws -> Wanted.Report {
            let path = RawText(String(repeating: "x", count: 200))
            var listing = EntryListing(emit)
            while true {
                try await listing.add(
                    EntryReport(kind: .file, path: path, mode: 0, user: 0, group: 0, size: 0, modified: 0))
                listed.store(listing.count, ordering: .relaxed)
            }
        }
    }

    @Test(.timeLimit(.minutes(10))) func aListingWaitsForItsReaderButTheNodeStillStops() async throws {
        try await withTemporaryFolder { folder in
            let (path, service) = (folder + "/control.sock", Endless())
            let server = try ControlServer(path: path, service: service, operations: NodeExtensions.operations)
            let reader = try ControlSocket.make()
            defer { close(reader) }
            #expect(try ControlSocket.withAddress(path) { connect(reader, $0, $1) } == 0)
            let request = Array(try JSONEncoder().encode(OperationEnvelope(SnapshotsRequest())))
            #expect(ControlSocket.write(request + [UInt8(ascii: "\n")], to: reader))
            // Nothing is read, so the listing has to come to a standstill after a few batches.
            var (before, now) = (0, 0)
            while now < 4000 || (now != before && now < 20_000) {
                try await Task.sleep(for: .milliseconds(300))
                (before, now) = (now, service.listed.load(ordering: .relaxed))
            }
            #expect(now < 20_000)
            await server.drain()
        }
    }
}
