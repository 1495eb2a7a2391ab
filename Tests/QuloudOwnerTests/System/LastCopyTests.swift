import QuloudFixtures
import QuloudHolder
import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudOwner

extension SystemTests {
    /// No release takes the last copy of a chunk that a kept snapshot needs, whatever the catalog has forgotten.
    @Suite struct LastCopyTests {
        private static let day: Duration = .seconds(86_400)

        private func withBackup(
            holders count: Int, pieces: PieceCounts? = nil,
            _ body: (World, [TestHolder], TestOwner, Snapshot) async throws -> Void
        ) async throws {
            try await World.with(holders: count) { world, holders in
                let owner = try world.owner { settings in
                    settings.chunkSizes = ChunkSizes(least: 4096, average: 8192, most: 16_384, bundled: 1024)
                    (settings.quorum, settings.pieces, settings.cutFrom) = (count, pieces, 2048)
                    (settings.largeFrom, settings.guardFor) = (2, .zero)
                }
                owner.tree.write("/home/file", testBytes(200_000))
                try await body(world, holders, owner, try await owner.backup().snapshot)
            }
        }

        private func dataChunks(_ owner: TestOwner) async throws -> [ChunkID] {
            let all = try await owner.catalog.chunks(numberedAfter: 0, limit: 1000).map(\.id)
            return try await owner.catalog.chunks(all).values.filter { $0.purpose == .data }.map(\.id).sorted()
        }

        private func trashed(_ holders: [TestHolder]) async throws -> Set<ChunkID> {
            var chunks: Set<ChunkID> = []
            for holder in holders {
                chunks.formUnion(try await holder.holdings().filter { $0.state == .trashed }.map(\.chunk))
            }
            return chunks
        }

        @Test(arguments: CatalogLoss.allCases, [nil, PieceCounts("2 of 3")])
        func whatTheCatalogHasForgottenIsFoundAgain(loss: CatalogLoss, pieces: PieceCounts?) async throws {
            try await withBackup(holders: 3, pieces: pieces) { _, holders, owner, snapshot in
                let before = try await owner.replicaMap()
                let chunks = Array(try await dataChunks(owner).dropFirst(3))
                try await loss.strike(chunks, in: owner.catalog)
                owner.live(Self.day * 2)
                for _ in 1...2 {
                    _ = try await owner.audit()
                    _ = try await owner.prune()
                    _ = try await owner.release()
                }
                #expect(try await trashed(holders).isEmpty)
                #expect(try await owner.replicaMap() == before)
                #expect(try await owner.restore(snapshot) == owner.original)
            }
        }

        @Test func anUnlistedCopyCountsOnlyOnceItIsProved() async throws {
            try await withBackup(holders: 1) { _, holders, owner, _ in
                let chunks = Array(try await dataChunks(owner).prefix(2))
                try await CatalogLoss.replicas.strike(chunks, in: owner.catalog)
                let damaged = try #require(try await holders[0].holdings().first { $0.chunk == chunks[0] })
                holders[0].blobs.tamper(with: damaged.key) { $0[$0.count - 1] ^= 1 }
                _ = try await owner.audit()
                let replicas = try await owner.catalog.replicas(of: chunks)
                #expect(replicas[chunks[0], default: []].isEmpty && replicas[chunks[1]]?.map(\.state) == [.valid])
                #expect(owner.notes.value.contains { $0.event == .copiesFound })
            }
        }

        @Test func aChunkThatNothingNeedsIsStillReleased() async throws {
            try await withBackup(holders: 1) { _, holders, owner, first in
                let old = try await dataChunks(owner)
                owner.tree.write("/home/file", testBytes(200_000, seed: 2))
                try await owner.backup()
                try await owner.forget(first)
                try await CatalogLoss.chunks.strike(old, in: owner.catalog)
                _ = try await owner.audit()
                #expect(try await trashed(holders) == Set(old))
            }
        }

        @Test func anUndeleteThatComesTooLateLeavesNoLoss() async throws {
            try await withBackup(holders: 1) { _, holders, owner, first in
                owner.tree.write("/home/file", testBytes(200_000, seed: 2))
                try await owner.backup()
                try await owner.forget(first)
                _ = try await owner.prune()
                _ = try await owner.release()
                owner.pass(Self.day * 9)
                _ = try await ExpireLeases(holders[0].context).sweep()
                await #expect(throws: ChunkUnavailable.self) { try await BringBack(owner.context).run(first) }
                #expect(try await owner.catalog.summary().chunksWithoutReplica == 0)
            }
        }

        /// A deletion lock or an absent holder can put a release off for weeks.
        @Test func aReleaseThatWasPutOffIsDecidedAgain() async throws {
            try await withBackup(holders: 2) { _, holders, owner, snapshot in
                let chunks = try await dataChunks(owner)
                try await owner.catalog.letGo(chunks.map { ReplicaID($0, at: holders[0].id) })
                let others = try await owner.catalog.replicas(of: chunks).values.joined()
                try await owner.catalog.apply(others.map { ReplicaChange($0, .lose(.admitted, at: owner.time.now)) })
                #expect(try await owner.release() == Releases())
                #expect(try await trashed(holders).isEmpty)
                owner.tree.remove("/home/file")
                #expect(try await owner.heal().unrecoverable.isEmpty)
                #expect(try await owner.catalog.pendingReleases().isEmpty)
                #expect(try await owner.restore(snapshot)["home/file"]?.content == testBytes(200_000))
            }
        }

        @Test func aLeavingHolderKeepsAnUnlistedLastCopy() async throws {
            try await withBackup(holders: 1) { _, holders, owner, _ in
                let all = try await owner.catalog.chunks(numberedAfter: 0, limit: 1000).map(\.id)
                try await CatalogLoss.replicas.strike(all, in: owner.catalog)
                let notice = LeaveNotice(by: owner.time.now.advanced(by: Self.day), bytes: .max)
                _ = try await LeavingCopies(owner.context, [holders[0].id: notice]).letGo()
                #expect(try await trashed(holders).isEmpty)
            }
        }

        /// As release 0.4 could leave them.
        @Test func aRepairTakesLastCopiesOutOfTheTrash() async throws {
            try await withBackup(holders: 1) { _, holders, owner, snapshot in
                let chunks = try await dataChunks(owner)
                try await CatalogLoss.replicas.strike(chunks, in: owner.catalog)
                _ = try await NodeRequests(owner.context).release(owner.handles(of: chunks), at: holders[0].id)
                owner.tree.remove("/home/file")
                #expect(try await owner.heal().unrecoverable.isEmpty)
                #expect(try await trashed(holders).isEmpty)
                #expect(try await owner.catalog.summary().chunksWithoutReplica == 0)
                #expect(try await owner.restore(snapshot)["home/file"]?.content == testBytes(200_000))
            }
        }
    }
}
