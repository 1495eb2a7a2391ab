import QuloudCore
import QuloudFixtures
import QuloudOwner
import QuloudTestKit
import Testing

extension SystemTests {
    @Suite struct OfflineRepairTests {
        @Test func chunksThatOnlyAnOfflineHolderHasDoNotSlowDownARepair() async throws {
            try await World.with(holders: 1) { world, first in
                let owner = try world.owner {
                    $0.quorum = 2
                    $0.chunkSizes = ChunkSizes(least: 1024, average: 2048, most: 4096, bundled: 0)
                }
                owner.tree.write("/home/gone", testBytes(500_000))
                owner.tree.write("/home/kept", testBytes(20_000, seed: 2))
                let snapshot = try await owner.backup().snapshot
                owner.tree.remove("/home/gone")
                await first[0].stop()
                _ = try await world.join(2)

                let start = world.time.uptime
                let result = try await owner.heal()
                try #require(result.unrecoverable.count > 150)
                #expect(world.time.uptime - start < .milliseconds(400 * result.unrecoverable.count))
                #expect(!owner.notes.value.contains { $0.text.contains("no replica is left") })
                #expect(owner.notes.value.count { $0.event == .chunkUnhealed } == result.unrecoverable.count)
                let restored = try await owner.restore(snapshot, select: ["home/kept"])
                #expect(restored["home/kept"]?.content == testBytes(20_000, seed: 2))
            }
        }
    }
}
