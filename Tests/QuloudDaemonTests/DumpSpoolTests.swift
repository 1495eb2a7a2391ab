import QuloudCore
import Testing

@testable import QuloudDaemon

@Suite struct DumpSpoolTests {
    private static let parts = 12

    /// Each part has its number in every byte, and a short one ends the dump.
    private func spool(in folder: String, delivered: Latest<Int>, reserve: Int64 = 0) -> DumpSpool {
        DumpSpool(
            of: { count in
                delivered.update { $0 += 1 }
                return Array(repeating: UInt8(delivered.value), count: delivered.value > Self.parts ? 5 : count)
            }, in: folder, keepingFree: reserve)
    }

    private func expectAll(of spool: DumpSpool) async throws {
        for number in 1...Self.parts {
            let isSame =
                try await spool.read(1) + spool.read((1 << 20) - 1) == Array(repeating: UInt8(number), count: 1 << 20)
            #expect(isSame, "part \(number)")
        }
        #expect(try await spool.read(100).count == 5)
        #expect(try await spool.read(100).isEmpty)
    }

    @Test(.timeLimit(.minutes(10))) func aDumpRunsToItsEndWhileNobodyReads() async throws {
        let delivered = Latest(0)
        let spool = spool(in: "/tmp", delivered: delivered)
        try await delivered.wait { $0 > Self.parts }
        try await expectAll(of: spool)
    }

    @Test func withoutAFileItGoesAtTheReadersPace() async throws {
        try await expectAll(of: spool(in: "/nonexistent", delivered: Latest(0)))
    }

    @Test func theFileLeavesTheReserveFree() async throws {
        let delivered = Latest(0)
        let spool = spool(in: "/tmp", delivered: delivered, reserve: 1 << 50)
        // Four parts are in memory, and the fifth waits.
        try await delivered.wait { $0 >= 5 }
        try await Task.sleep(for: .milliseconds(300))
        #expect(delivered.value == 5)
        try await expectAll(of: spool)
    }

    @Test func aFailureReachesTheReader() async {
        let spool = DumpSpool(
            of: { (_) throws(TreeError) in throw TreeError(.failed, "lost") }, in: "/tmp", keepingFree: 0)
        await #expect(throws: TreeError.self) { try await spool.read(1) }
    }
}
