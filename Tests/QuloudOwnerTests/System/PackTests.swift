import QuloudCore
import QuloudCrypto
import QuloudFixtures
import QuloudHolder
import QuloudOwner
import QuloudTestKit
import Testing

extension SystemTests {
    /// Chunks travel in instalments and lie in packs, and each still has a fate of its own.
    @Suite struct PackTests {
        enum Store: CaseIterable { case disk, diskWithoutHoles, bucket }

        private static let day = Duration.seconds(86_400)

        private func owner(in world: World, edit: (inout OwnerSettings) -> Void = { _ in }) throws -> TestOwner {
            try world.owner {
                ($0.quorum, $0.neighboursFrom) = (1, 4)
                $0.chunkSizes = ChunkSizes(least: 4096, average: 8192, most: 16_384, bundled: 1024)
                edit(&$0)
            }
        }

        private func tickets(in world: World) throws -> [Instalment] {
            try world.crossings.value.filter { $0.kind == .ticket }.map { try Instalment(delivered: $0.bytes) }
        }

        @Test func onlyAHolderWithPacksGetsInstalments() async throws {
            try await World.with(holders: 1) { world, holders in
                let old = try await world.join(2, edit: { $0.profile = .base(announcing: "0.3.0") })
                let owner = try owner(in: world) { $0.quorum = 2 }
                owner.tree.write("/home/file", testBytes(1_000_000))
                #expect(try await owner.backup().isProtected)
                let sent = try tickets(in: world).map { try $0.requests.map(StoreRequest.verified) }
                let (new, single) = (sent.filter { $0[0].node == holders[0].id }, sent.filter { $0[0].node == old.id })
                #expect(single.allSatisfy { $0.count == 1 } && single.count > 80 && new.count < 10)
                #expect(new.allSatisfy { $0.map(\.chunk) == $0.map(\.chunk).sorted() })
                for holder in [holders[0], old] {
                    #expect(try await holder.blobs.packs(after: nil, limit: 99).count <= single.count / 32 + 1)
                }
            }
        }

        @Test func aPackGoesToTheSameHolders() async throws {
            try await World.with(holders: 6) { world, _ in
                let owner = try owner(in: world) { ($0.quorum, $0.placement.packChunks) = (2, 40) }
                owner.tree.write("/home/file", testBytes(1_000_000))
                try await owner.backup()
                let map = try await owner.replicaMap()
                let chunks = try await owner.catalog.chunks(numberedAfter: 0, limit: 999).map { map[$0.id] }
                #expect(zip(chunks, chunks.dropFirst()).count { $0 != $1 } <= chunks.count / 40 + 2)
                #expect(Set(map.values.joined()).count > 2)
            }
        }

        @Test func aShortRunIsSpreadOverAllHolders() async throws {
            try await World.with(holders: 4) { world, _ in
                let owner = try owner(in: world) {
                    $0.quorum = 3
                    $0.chunkSizes = ChunkSizes(least: 65_536, average: 131_072, most: 262_144, bundled: 1024)
                }
                owner.tree.write("/home/file", testBytes(12_000_000))
                try await owner.backup()
                let copies = Dictionary(grouping: try await owner.replicaMap().values.joined(), by: \.self)
                #expect(copies.values.count { $0.count > 8 } == 4)
            }
        }

        /// One pack has the chunks of a file that stays and of one that is pruned.
        private func withPrunedNeighbours(
            in store: Store,
            _ body: (TestHolder, InMemoryBlobStore, TestOwner, Snapshot, _ pruned: [Holding]) async throws -> Void
        ) async throws {
            let blobs = InMemoryBlobStore(appends: store != .bucket)
            if store == .diskWithoutHoles { blobs.stopPunching() }
            let replaced: @Sendable (any BlobStore) -> any BlobStore = { _ in blobs }
            try await World.with(holders: 0) { world, _ in
                let holder = try await world.join(1, store: replaced)
                let owner = try owner(in: world)
                owner.tree.write("/home/a", testBytes(100_000, seed: 1))
                owner.tree.write("/home/b", testBytes(300_000, seed: 2))
                let first = try await owner.backup().snapshot
                owner.tree.remove("/home/b")
                let second = try await owner.backup().snapshot
                try await owner.forget(first)
                _ = try await owner.prune()
                let wanted = try await owner.replicaMap()
                let held = try await holder.holdings()
                let pruned = held.filter { wanted[$0.chunk] == nil }
                let livePacks = Set(held.filter { wanted[$0.chunk] != nil }.map(\.place.pack))
                let neighbours = pruned.count { livePacks.contains($0.place.pack) }
                try #require(neighbours > 20)
                try await body(holder, blobs, owner, second, pruned)
            }
        }

        @Test(arguments: Store.allCases) func aPrunedChunkAmongLiveNeighboursIsFreed(store: Store) async throws {
            try await withPrunedNeighbours(in: store) { holder, blobs, owner, snapshot, pruned in
                let before = blobs.usedBytes
                // Renewals must not restart the deletion lock of what was pruned.
                for _ in 0..<3 {
                    owner.live(Self.day * 16)
                    #expect(try await RenewLeases(owner.context).run() > 0)
                    _ = try await owner.release()
                    _ = try await ExpireLeases(holder.context).sweep()
                }
                let left = try await holder.holdings()
                #expect(Set(left.map(\.key)).isDisjoint(with: pruned.map(\.key)))
                #expect(before - blobs.usedBytes > 290_000)
                // Without holes, a pack that is mostly alive waits until its space is needed.
                if store != .disk { try await FreeSpace(holder.context).run(isUrgent: true) }
                #expect(try await holder.index.usage().storedBytes == Int64(left.map(\.storedSize).reduce(0, +)))
                #expect(try await owner.audit().valid == left.count)
                #expect(try await owner.restore(snapshot) == owner.original)

                try await holder.index.lose(left.map(\.key))
                _ = try await RebuildIndex(holder.context, trustsTables: true).run()
                #expect(try await holder.holdings().map(\.key) == left.map(\.key), "nothing that was freed comes back")
            }
        }

        @Test func aFewDeadBlobsWithoutHolesCountUntilTheSpaceIsNeeded() async throws {
            try await withPrunedNeighbours(in: .diskWithoutHoles) { holder, blobs, _, _, pruned in
                let (usage, used) = (try await holder.index.usage().storedBytes, blobs.usedBytes)
                let dead = try #require(pruned.max { $0.size < $1.size })
                try await holder.index.remove([dead])
                try await FreeSpace(holder.context).run(isUrgent: false)
                #expect(try await Scrub(holder.context).readAll() == 0)
                #expect(try await holder.index.usage().storedBytes == usage && blobs.usedBytes == used)
                try await FreeSpace(holder.context).run(isUrgent: true)
                #expect(try await holder.index.usage().storedBytes == usage - Int64(dead.storedSize))
            }
        }

        @Test func aDiskWithoutHolesKeepsAtMostAQuarterMoreThanIsAlive() async throws {
            try await withPrunedNeighbours(in: .diskWithoutHoles) { holder, blobs, owner, snapshot, pruned in
                for dead in pruned.pages(of: 4) {
                    try await holder.index.remove(Array(dead))
                    try await FreeSpace(holder.context).run(isUrgent: false)
                    let alive = try await holder.holdings().reduce(0) { $0 + Int64($1.extent.count) }
                    #expect(blobs.usedBytes * 4 <= alive * 5)
                }
                #expect(try await owner.restore(snapshot) == owner.original)
            }
        }

        /// As after an old copy of the index was put back.
        @Test func blobsThatTheIndexLacksAreNotFreed() async throws {
            try await withPrunedNeighbours(in: .disk) { holder, _, owner, snapshot, pruned in
                let wanted = try await owner.replicaMap()
                try await holder.index.lose(holder.holdings().filter { wanted[$0.chunk] != nil }.map(\.key))
                try await holder.index.remove([pruned[0]])
                try await FreeSpace(holder.context).run(isUrgent: true)
                #expect(try await owner.restore(snapshot) == owner.original)
            }
        }

        @Test func anAuditReadsInTheOrderOfTheDiskAndKeepsNeighboursDueTogether() async throws {
            try await World.with(holders: 1) { world, holders in
                let hour = DailyHour(start: .seconds(7200))
                let owner = try owner(in: world) { $0.dailyHour = hour }
                owner.tree.write("/home/file", testBytes(1_500_000))
                try await owner.backup()
                _ = try await owner.audit()
                _ = holders[0].blobs.takeReads()
                _ = try await owner.audit()
                let reads = holders[0].blobs.takeReads()
                #expect(reads.count > 128 && reads == reads.sorted())
                let due = Set(try await owner.catalog.replicas(after: nil, on: nil, limit: 999).map(\.nextAudit))
                #expect(due.count <= reads.count / 64 + 1 && due.allSatisfy(hour.contains))
                #expect(due.allSatisfy { $0.since(owner.time.now) < owner.context.settings.coverWithin })
            }
        }

        @Test func oneLostPackIsNotTakenForALostVolume() async throws {
            try await World.with(holders: 1) { world, holders in
                let owner = try owner(in: world)
                owner.tree.write("/home/file", testBytes(1_000_000))
                try await owner.backup()
                let count = try await holders[0].holdings().count
                holders[0].blobs.empty()
                #expect(try await owner.audit().lost.count == count && count > GoneRule.window)
                _ = try await owner.heal()
                #expect(try await owner.audit().valid == count)
            }
        }
    }
}
