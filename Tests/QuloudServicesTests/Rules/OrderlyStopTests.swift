import QuloudCore
import QuloudOwner
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudServices

/// A node that stops leaves the finished files of its first backup restorable, and stops in time.
@Suite(.virtualTime) struct OrderlyStopTests {
    /// The set "films" has 60 files of 100 kB.
    private func withFilms(at rate: String, memory: Int, _ body: (Home) async throws -> Void) async throws {
        try await Home.with { home in
            var films = BackupSet(name: "films", paths: ["/films"])
            films.up = try RateRule([rate])
            home.sets = [films]
            home.settings.memoryMax = memory
            for number in 10..<70 { home.tree.write("/films/\(number)", testBytes(100_000, seed: UInt64(number))) }
            try await body(home)
        }
    }

    /// Returns how long the stop took.
    private func stop(_ home: Home, after seconds: Int, before: () -> Void = {}) async throws -> Duration {
        let node = try await home.node()
        let backup = Task { try await node.perform(BackupRequest(set: "films")) { _ in } }
        try await home.time.sleep(for: .seconds(seconds))
        before()
        let start = home.time.uptime
        try await node.owner().checkpointBackups()
        backup.cancel()
        await #expect(throws: (any Error).self) { try await backup.value }
        return home.time.uptime - start
    }

    /// The slow line needs minutes for what has been read.
    @Test(arguments: [("1 Mbit/s", 400_000, 20), ("160 kbit/s", 8 << 20, 150)])
    func theFinishedFilesAreRestoredFromThePhrase(rate: String, memory: Int, seconds: Int) async throws {
        try await withFilms(at: rate, memory: memory) { home in
            #expect(try await stop(home, after: seconds) < .seconds(20))
            home.loseMachine()
            home.settings.memoryMax = 8 << 20
            try await home.perform(RecoverRequest())
            let restored = try await home.restored(all: true)
            #expect((10..<60).contains(restored.count))
            let isWhole = restored.allSatisfy { $0.value == home.tree.content(of: $0.key) }
            #expect(isWhole)
            #expect(try await home.perform(SnapshotsRequest()).map(\.files) == [restored.count])
            try await home.backUp("films")
            #expect(try await home.perform(SnapshotsRequest()).map(\.files) == [60])
        }
    }

    @Test func silentHoldersDoNotHoldUpTheStop() async throws {
        try await withFilms(at: "160 kbit/s", memory: 8 << 20) { home in
            let took = try await stop(home, after: 150) { home.fabric.intercept { _ in .drop } }
            #expect(took < .seconds(30))
        }
    }
}
