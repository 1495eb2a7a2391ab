import QuloudFixtures
import QuloudHolder
import QuloudOwner
import QuloudTestKit
import Testing

@testable import QuloudCore

extension SystemTests {
    /// A holder whose blobs are in a bucket.
    @Suite struct MeteredStoreTests {
        private let month = Shared("2026-01")
        private let isUp = Shared(true)

        private func afterBackup(
            limit: Int64?, _ body: (World, TestHolder, TestOwner, BackupResult) async throws -> Void
        ) async throws {
            try await World.with(holders: 0) { world, _ in
                let budget = ReadBudget(limit: limit, from: MonthlyReads(month: month.value)) { [month] in month.value }
                let holder = try await world.join(1, store: { Metered(base: $0, budget: budget, isUp: isUp) })
                let owner = try world.owner { ($0.quorum, $0.grace) = (1, .seconds(3 * 3600)) }
                owner.tree.write("/home/file", testBytes(200_000))
                try await body(world, holder, owner, try await owner.backup())
            }
        }

        @Test func theLimitStopsTheScrubThenAuditsButNoRestore() async throws {
            try await afterBackup(limit: 300_000) { _, holder, owner, done in
                let (scrub, usage) = (Scrub(holder.context), try await holder.index.usage())
                _ = try await scrub.advance(by: .seconds(1), within: .seconds(1))
                #expect(await scrub.gap != nil && holder.context.budget?.reads.scrubbed == 0)
                #expect(try await owner.audit().valid == usage.chunks)
                #expect(try #require(holder.context.budget).reads.audited >= usage.storedBytes)
                _ = try await owner.audit()
                let capped = try await owner.audit()
                #expect(capped.valid == 0 && capped.lost.isEmpty)
                #expect(try await owner.restore(done.snapshot) == owner.original)
                month.withLock { $0 = "2026-02" }
                #expect(try await owner.audit().valid == usage.chunks)
            }
        }

        @Test func replicasCountAgainAfterAnOutageBeyondTheGracePeriod() async throws {
            try await afterBackup(limit: nil) { world, holder, owner, _ in
                let before = try await holder.holdings()
                isUp.withLock { $0 = false }
                holder.blobs.setAbsent(true)
                for _ in 0..<4 {
                    #expect(try await owner.audit().lost.isEmpty)
                    world.time.live(.seconds(7000))
                }
                isUp.withLock { $0 = true }
                holder.blobs.setAbsent(false)
                _ = try await owner.audit()
                #expect(try await owner.audit().valid == before.count)
                #expect(try await holder.holdings() == before)
            }
        }
    }
}

private struct Metered: MeteredStore, WrappedStore {
    let base: any BlobStore
    let budget: ReadBudget
    let isUp: Shared<Bool>

    var isReadable: Bool { isUp.value }
    var wrapped: any BlobStore { base }
}
