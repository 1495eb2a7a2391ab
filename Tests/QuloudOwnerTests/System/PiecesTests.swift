import QuloudCrypto
import QuloudFixtures
import QuloudHolder
import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudOwner

extension SystemTests {
    /// Chunks that lie in pieces, any of which bring them back.
    @Suite struct PiecesTests {
        /// Six holders for pieces of which any 3 of 5 do.
        private func inPieces(
            holders: Int = 6, _ counts: String = "3 of 5",
            _ body: (World, [TestHolder], TestOwner) async throws -> Void
        ) async throws {
            try await World.with(holders: holders) { world, holders in
                let owner = try owner(in: world, counts)
                owner.tree.fillHome()
                try await body(world, holders, owner)
            }
        }

        private func owner(
            in world: World, _ counts: String = "3 of 5", catalog: InMemoryOwnerCatalog = InMemoryOwnerCatalog()
        ) throws -> TestOwner {
            try world.owner(catalog: catalog) {
                $0.quorum = 2
                $0.pieces = PieceCounts(counts)
                $0.guardFor = .zero
            }
        }

        private func wholes(_ owner: TestOwner) async throws -> [CatalogChunk] {
            let ids = try await owner.catalog.chunks(numberedAfter: 0, limit: 100_000).map(\.id)
            return try await owner.catalog.chunks(ids).values.filter { $0.pieces != nil }.sorted { $0.id < $1.id }
        }

        @Test func eachPieceIsAtANodeOfItsOwn() async throws {
            try await inPieces { world, holders, owner in
                let result = try await owner.backup()
                #expect(result.isProtected && result.placement.partial == 0 && result.placement.fewest == 5)
                let (wholes, map) = (try await wholes(owner), try await owner.replicaMap())
                #expect(wholes.count > 5)
                for whole in wholes {
                    let pieces = try #require(try await owner.catalog.pieces(of: [whole.id])[whole.id])
                    #expect(pieces.count == 5 && whole.liveReplicas == 5 && map[whole.id] == nil)
                    #expect(Set(pieces.flatMap { map[$0.id, default: []] }).count == 5)
                }
                // Lists and small chunks survive as many losses.
                let cut = Set(try await owner.catalog.pieces(of: wholes.map(\.id)).values.joined().map(\.id))
                #expect(map.filter { !cut.contains($0.key) }.values.allSatisfy { $0.count == 3 })
                let plain = result.progress.newSealedBytes
                let stored = try await holders.asyncSum { try await $0.holdings().reduce(0) { $0 + $1.size } }
                #expect(Double(stored) < 1.8 * Double(plain), "\(stored) of \(plain)")
                #expect(try await owner.restore(result.snapshot) == owner.original)
                #expect(world.fabric.dataCount == 0)
            }
        }

        /// Whichever two of six holders are lost.
        @Test func anyLossesThatAreAllowedAreNone() async throws {
            try await inPieces { _, holders, owner in
                let snapshot = try await owner.backup().snapshot
                for one in 0..<6 {
                    for other in one + 1..<6 {
                        for lost in [one, other] { holders[lost].connection.setCut(true) }
                        #expect(try await owner.restore(snapshot) == owner.original, "without \(one) and \(other)")
                        for lost in [one, other] { holders[lost].connection.setCut(false) }
                    }
                }
            }
        }

        /// With no friend to spare. Of four of eight `PieceCutterTests` tries all patterns.
        @Test func everyPatternOfLossesIsSurvived() async throws {
            try await World.with(holders: 4) { world, holders in
                let owner = try owner(in: world, "2 of 4")
                owner.tree.write("/home/file", testBytes(200_000, seed: 5))
                let snapshot = try await owner.backup().snapshot
                for lost in 0..<16 where lost.nonzeroBitCount == 2 {
                    for (place, holder) in holders.enumerated() { holder.connection.setCut(lost >> place & 1 == 1) }
                    #expect(try await owner.restore(snapshot) == owner.original, "without \(String(lost, radix: 2))")
                }
            }
        }

        @Test func lostPiecesAreMadeAgainWithoutTheSource() async throws {
            try await inPieces(holders: 5) { world, holders, owner in
                let (snapshot, original) = (try await owner.backup().snapshot, owner.original)
                owner.tree.remove("/home")
                try await holders[0].deleteBlobs()
                try await holders[1].deleteBlobs()
                let audit = try await owner.audit()
                #expect(!audit.lost.isEmpty)
                let below = try await owner.catalog.summary()
                #expect(below.chunksBelowQuorum > 0 && below.chunksWithoutReplica == 0)
                for number in [6, 7] { _ = try await world.join(UInt8(number)) }
                let healed = try await owner.heal()
                #expect(healed.stillBelow == 0 && healed.unrecoverable.isEmpty && healed.fetchedBytes > 0)
                #expect(try await owner.catalog.summary().chunksBelowQuorum == 0)
                #expect(try await owner.audit().lost.isEmpty)
                for holder in holders[2..<4] { holder.connection.setCut(true) }
                #expect(try await owner.restore(snapshot) == original)
            }
        }

        @Test func whatSetsShareIsSealedAnewForTheSafest() async throws {
            try await inPieces(holders: 4, "3 of 4") { world, holders, cheap in
                let safe = try owner(in: world, "1 of 4", catalog: cheap.catalog)
                safe.tree.fillHome()
                try await cheap.backup()
                let kept = try await safe.backup().snapshot.id
                try await cheap.backup()
                #expect([cheap, safe].map { $0.notes.value.contains { $0.event == .placingWeaker } } == [false, true])
                try await cheap.context.vaults.rotate(KeyRing.usual)
                _ = try await Reseal(cheap.context, tree: cheap.tree) {
                    ($0.id == kept ? safe : cheap).context.settings
                }
                .run(KeyRing.usual)
                for holder in holders[..<3] { try await holder.deleteBlobs() }
                let snapshot = try #require(try await cheap.catalog.snapshots().first { $0.id == kept })
                #expect(try await cheap.restore(snapshot) == safe.original)
            }
        }

        @Test func sealingAnewMakesNothingLessSafe() async throws {
            try await inPieces(holders: 4, "2 of 4") { world, _, first in
                let snapshot = try await first.backup().snapshot
                let greedy = try owner(in: world, "4 of 7", catalog: first.catalog)
                try await greedy.context.vaults.rotate(KeyRing.usual)
                for _ in 0..<2 {
                    await #expect(throws: VaultError.lessSafe) {
                        try await Reseal(greedy.context, tree: first.tree).run(KeyRing.usual)
                    }
                }
                #expect(try await first.catalog.snapshots() == [snapshot])
                try await greedy.context.vaults.rotate(KeyRing.usual)
                let fitting = greedy.context.with(first.context.settings)
                #expect(try await Reseal(fitting, tree: first.tree).run(KeyRing.usual).snapshots == 1)
            }
        }

        @Test func whatHealingFindsLostIsHealedToo() async throws {
            try await inPieces(holders: 4, "2 of 4") { _, holders, owner in
                try await owner.backup()
                owner.tree.remove("/home")
                try await holders[0].deleteBlobs()
                _ = try await owner.audit()
                try await holders[1].deleteBlobs()
                let healed = try await owner.heal()
                let summary = try await owner.catalog.summary()
                #expect(healed.stillBelow == 0 && summary.chunksBelowQuorum == 0)
                #expect((1...2 * summary.sealedBytes).contains(healed.fetchedBytes), "each chunk once in a pass")
            }
        }

        @Test func moreLossesThanAreAllowedAreSaid() async throws {
            try await inPieces(holders: 5) { _, holders, owner in
                try await owner.backup()
                owner.tree.remove("/home")
                for holder in holders[..<3] { try await holder.deleteBlobs() }
                _ = try await owner.audit()
                #expect(try await owner.catalog.summary().chunksWithoutReplica > 0)
                let healed = try await owner.heal()
                #expect(Set(healed.unrecoverable).isSuperset(of: try await wholes(owner).map(\.id)))
                owner.tree.fillHome()
                let again = try await owner.backup(["/home"]) { $0.forcesReading = true }
                #expect(again.isProtected, "what is still there is placed again")
                #expect(try await owner.restore(again.snapshot) == owner.original)
            }
        }

        @Test func aRecoveryFindsAllPieces() async throws {
            try await inPieces { world, holders, owner in
                let snapshot = try await owner.backup().snapshot
                owner.tree.write("/home/new", testBytes(900_000, seed: 77))
                let second = try await owner.backup().snapshot
                let again = try self.owner(in: world)
                let found = try await again.recover()
                #expect(found.missingChunks == 0 && found.snapshots.count == 2)
                let pieces = try await owner.catalog.pieces(of: wholes(owner).map(\.id)).values.joined().map(\.id)
                let (before, after) = (try await owner.replicaMap(), try await again.replicaMap())
                #expect(!pieces.isEmpty && pieces.allSatisfy { before[$0] == after[$0] })
                #expect(try await wholes(again).map(\.liveReplicas) == wholes(owner).map(\.liveReplicas))
                for holder in holders[..<2] { holder.connection.setCut(true) }
                #expect(try await again.restore(second) == owner.original)
                #expect(try await again.restore(snapshot)["home/new"] == nil)
                holders[0].connection.setCut(false)
                holders[1].connection.setCut(false)
                #expect(try await again.audit().lost.isEmpty)
                again.tree.fillHome()
                again.tree.write("/home/new", testBytes(900_000, seed: 77))
                let third = try await again.backup()
                #expect(third.isProtected && third.progress.newSealedBytes < 200_000, "nothing is cut anew")
            }
        }

        @Test func whatNoSnapshotNeedsLeavesWithItsPieces() async throws {
            try await inPieces(holders: 5) { _, holders, owner in
                let first = try await owner.backup().snapshot
                owner.tree.remove("/home/large")
                owner.tree.remove("/home/copy of large")
                owner.tree.remove("/home/small/hard link")
                let second = try await owner.backup().snapshot
                let before = try await holders[0].holdings().count
                try await owner.forget(first)
                let dry = try await owner.prune(isDry: true)
                #expect(dry.bytes > 2_000_000 && dry.byNode.count == 5)
                #expect(try await owner.prune() == dry)
                #expect(try await owner.release().released == dry.byNode.values.reduce(0) { $0 + $1.copies })
                #expect(try await holders[0].holdings().count { $0.state == .stored } < before)
                #expect(try await owner.restore(second) == owner.original)
                #expect(try await owner.heal() == HealResult())
            }
        }

        @Test func aLeavingNodesPiecesGoElsewhere() async throws {
            try await inPieces { _, holders, owner in
                let snapshot = try await owner.backup().snapshot
                try holders[0].context.departure.set(owner.time.now.advanced(by: .seconds(86_400)))
                _ = try await owner.heal()
                _ = try await owner.audit()
                _ = try await owner.heal()
                #expect(try await owner.replicaMap().values.allSatisfy { !$0.contains(holders[0].id) })
                for whole in try await wholes(owner) {
                    let pieces = try await owner.catalog.pieces(of: [whole.id])[whole.id, default: []]
                    let map = try await owner.replicaMap()
                    #expect(Set(pieces.flatMap { map[$0.id, default: []] }).count == 5)
                }
                #expect(try await owner.restore(snapshot) == owner.original)
            }
        }

        @Test func withFewerHoldersThanPiecesTheRestWaits() async throws {
            try await inPieces(holders: 4) { world, _, owner in
                let result = try await owner.backup()
                #expect(!result.isProtected && result.placement.fewest == 4 && result.placement.failed == 0)
                _ = try await world.join(9)
                #expect(try await owner.heal().stillBelow == 0)
                #expect(try await wholes(owner).allSatisfy { $0.liveReplicas == 5 })
            }
        }

        @Test func tooFewHoldersForPiecesAreSaidAtOnce() async throws {
            try await inPieces(holders: 2) { _, _, owner in
                await #expect(throws: TooFewHolders(found: 2, needed: 3)) { try await owner.backup() }
                let snapshots = try await owner.catalog.snapshots()
                #expect(snapshots.isEmpty)
            }
        }

        /// One that is enough: copies, each of its own.
        @Test func distinctCopiesAreTold() async throws {
            try await inPieces(holders: 4, "1 of 3") { _, holders, owner in
                let snapshot = try await owner.backup().snapshot
                let held = try await holders.asyncMap { Set(try await $0.holdings().map(\.chunk)) }
                let cut = Set(
                    try await owner.catalog.pieces(of: wholes(owner).map(\.id)).values.joined().map(\.id))
                for one in 0..<4 {
                    for other in one + 1..<4 { #expect(held[one].intersection(held[other]).isDisjoint(with: cut)) }
                }
                for holder in holders[..<2] { holder.connection.setCut(true) }
                #expect(try await owner.restore(snapshot) == owner.original)
            }
        }

        /// What was copied before stays as it was, and is known.
        @Test func copiesAndPiecesLieSideBySide() async throws {
            try await World.with(holders: 5) { world, _ in
                let before = try world.owner { $0.quorum = 2 }
                before.tree.fillHome()
                let first = try await before.backup().snapshot
                let owner = try owner(in: world, catalog: before.catalog)
                owner.tree.fillHome()
                owner.tree.write("/home/new", testBytes(900_000, seed: 77))
                let second = try await owner.backup()
                #expect(second.isProtected && second.progress.newSealedBytes < 1_300_000)
                #expect(try await !wholes(owner).isEmpty)
                #expect(try await owner.restore(first) == before.original)
                #expect(try await owner.restore(second.snapshot) == owner.original)
                #expect(try await owner.audit().lost.isEmpty)
            }
        }
    }
}

extension Array where Element: Sendable {
    fileprivate func asyncMap<Value>(_ body: (Element) async throws -> Value) async rethrows -> [Value] {
        var values: [Value] = []
        for element in self { values.append(try await body(element)) }
        return values
    }
    fileprivate func asyncSum(_ body: (Element) async throws -> Int) async rethrows -> Int {
        try await asyncMap(body).reduce(0, +)
    }
}
