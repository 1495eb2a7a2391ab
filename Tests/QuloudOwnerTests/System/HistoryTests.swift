import QuloudCrypto
import QuloudFixtures
import QuloudHolder
import QuloudRuntime
import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudOwner

extension SystemTests {
    /// A catalog that is not the newest is not written on.
    @Suite struct HistoryTests {
        @Test func anOldCatalogIsRefused() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                owner.tree.fillHome()
                try await owner.backup()
                // What a restored disk image is: the catalog as it was after the first backup.
                let old = try world.owner { $0.quorum = 4 }
                old.tree.fillHome(seed: 3)
                _ = try await old.recover()
                try await owner.backup()
                let refusal = HistoryError.behind(known: 1, found: 2)
                await #expect(throws: refusal) { try await old.backup() }
                await #expect(throws: refusal) { try await old.heal() }
                #expect(try await old.catalog.snapshots().count == 1)
                #expect(try await old.catalog.head()?.sequence == 1)
                try await owner.backup()
                #expect(try await owner.catalog.head()?.sequence == 3)
            }
        }

        @Test func nothingFollowsTheLastHead() async throws {
            try await World.with(holders: 0) { world, _ in
                let keeper = HeadKeeper(try world.owner().context)
                func next(after sequence: UInt64) throws -> HeadRecord {
                    try keeper.next(
                        after: HeadRecord(sequence: sequence, bytes: [1]), content: HeadContent(list: []))
                }
                #expect(try next(after: .max - 1).sequence == .max)
                #expect(throws: HistoryError.ended(at: .max)) { try next(after: .max) }
            }
        }

        @Test func aHeadIsSpreadWhenTheBrokerIsBack() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                owner.tree.fillHome()
                try await owner.backup()
                let keeper = HeadKeeper(owner.context)
                let head = try keeper.next(after: await owner.catalog.head(), content: HeadContent(list: []))
                world.fabric.setReachable(false)
                async let copies = keeper.spread(head).kept.count
                try await world.time.sleep(for: .seconds(5))
                world.fabric.setReachable(true)
                let kept = try await copies
                #expect(kept == 3)
            }
        }

        @Test func theOwnNodesCopyOfTheHeadTakesNobodysPlace() async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner(ownNode: holders[0].id) { $0.quorum = 2 }
                owner.tree.fillHome()
                #expect(try await owner.backup().headCopies == 2)
                let keeper = HeadKeeper(owner.context)
                let head = try #require(try await owner.catalog.head())
                for _ in 0..<5 { #expect(try await keeper.spread(head).kept == Set(holders[1...].map(\.id))) }
            }
        }

        /// Root restores with a copy of the catalog, while the daemon goes on signing catalog heads.
        @Test func aCopyKnowsTheLaterHeadsOfItsOriginal() async throws {
            try await withOldCopy { _, _, owner, old in
                let (later, earlier) = (try await owner.catalog.history(), try await old.catalog.history())
                try await HistoryGuard(old.context).check(orIn: { later })
                await #expect(throws: HistoryError.self) {
                    try await HistoryGuard(old.context).check(orIn: { earlier })
                }
            }
        }

        /// Disks sleep, and links are slow: the old copy is found out before it writes.
        @Test func anOldCatalogIsFoundOutByHoldersThatAreSlow() async throws {
            try await withOldCopy { world, holders, owner, old in
                world.fabric.setRules { $0.hurries = false }
                world.slowHeads(by: .seconds(4))
                let start = world.time.uptime
                await #expect(throws: HistoryError.behind(known: 1, found: 3)) { try await old.backup() }
                #expect(world.time.uptime - start >= .seconds(4))
                let (head, snapshots) = (try await old.catalog.head(), try await old.catalog.snapshots())
                #expect(head?.sequence == 1 && snapshots.count == 1, "nothing is recorded")
                let kept = try await heads(of: owner, at: holders)
                #expect(kept == [3])
            }
        }

        /// Nobody says in time what he keeps: then each holder refuses what does not extend it, and the newest stays.
        @Test func theNewestHeadIsReplacedByNoneThatDoesNotKnowIt() async throws {
            try await withOldCopy { world, holders, owner, old in
                world.fabric.setRules { $0.hurries = false }
                world.slowHeads(by: .seconds(60))
                let newest = try #require(try await owner.catalog.head()).bytes
                for number in 2...4 as ClosedRange<UInt64> {
                    let made = try await old.backup()
                    #expect(!made.isProtected && made.headCopies == 0)
                    #expect(try await old.catalog.head()?.sequence == number)
                }
                for holder in holders {
                    #expect(try await holder.index.head(for: owner.context.keys.headKey) == newest)
                }
                world.slowHeads(by: .zero)
                world.fabric.setRules { $0.hurries = true }
                // Its history went on to head 4, theirs to another head 3.
                await #expect(throws: HistoryError.forked(at: 3)) { try await old.backup() }
                // The way out joins both, and leads on everywhere.
                let joined = try await old.recover()
                #expect(joined.snapshots.count == 6)
                #expect(try await old.backup().headCopies == 3)
                await #expect(throws: HistoryError.self) { try await owner.backup() }
            }
        }

        /// The holders answered too late for the comparison, and in time for the head: the backup fails then.
        @Test func aRefusedHeadFailsTheBackup() async throws {
            try await withOldCopy { world, holders, owner, old in
                world.fabric.intercept { $0.kind == .answer(.head) ? .drop : .pass }
                var settings = old.context.settings
                settings.quorum = 3
                let keeper = HeadKeeper(old.context.with(settings))
                let head = try keeper.next(after: await old.catalog.head(), content: HeadContent(list: []))
                await #expect(throws: HistoryError.behind(known: 2, found: 3)) { try await keeper.spread(head) }
                #expect(try await heads(of: owner, at: holders) == [3])
            }
        }

        @Test func aHolderThatMissedSomeHeadsTakesTheNewest() async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner {
                    $0.quorum = 2
                    $0.scatter()
                }
                owner.tree.fillHome()
                #expect(try await owner.backup().headCopies == 3)
                world.fabric.intercept { [id = holders[2].id] crossing in
                    crossing.kind == .question(.keep) && crossing.node == id ? .drop : .pass
                }
                for _ in 0..<3 { #expect(try await owner.backup().headCopies == 2) }
                world.fabric.intercept { _ in .pass }
                #expect(try await heads(of: owner, at: [holders[2]]) == [1])
                #expect(try await owner.backup().headCopies == 3)
                #expect(try await heads(of: owner, at: holders) == [5])
                #expect(try await owner.catalog.headKeepers() == Set(holders.map(\.id)))
                // Also where the catalog comes from a recovery.
                let next = try world.owner { $0.quorum = 2 }
                #expect(try await next.recover().headSequence == 5)
                #expect(try await next.catalog.history() == owner.catalog.history())
            }
        }

        /// A place for a head costs a chunk, and the right to put it there the owner's key.
        @Test func aHeadIsKeptForWhoHasAChunkHere() async throws {
            try await World.with(holders: 1) { world, holders in
                let owner = try world.owner { $0.quorum = 1 }
                owner.tree.fillHome()
                try await owner.backup()
                let chunk = try #require(try await owner.replicaMap().keys.sorted().first)
                let stranger = try world.owner(2)
                let head = try HeadKeeper(stranger.context).next(after: nil, content: HeadContent(list: []))
                let key = stranger.context.keys.headKey
                // Of nobody's chunk, of another's, and of another's with that one's proof.
                for (chunk, claims) in [
                    (ChunkID.numbered(1), stranger), (chunk, stranger),
                ] {
                    let held = try await put(head, of: stranger, for: chunk, provedBy: claims, at: holders[0])
                    #expect(held?.head == [])
                }
                #expect(try await holders[0].index.head(for: key) == nil)
                // With a chunk of one's own, and only as long as it is here.
                stranger.tree.write("/home/one", [1, 2, 3])
                _ = try await stranger.backup()
                #expect(try await heads(of: stranger, at: holders) == [1])
                let own = try await holders[0].holdings()
                let others = Set(try await owner.replicaMap().keys)
                try await holders[0].index.lose(own.filter { !others.contains($0.chunk) }.map(\.key))
                #expect(try await holders[0].index.head(for: key) == nil)
                #expect(try await heads(of: owner, at: holders) == [1])
            }
        }

        /// Somebody who has a chunk here and heads of another owner cannot put them about.
        @Test func onlyItsOwnerPutsAHead() async throws {
            try await World.with(holders: 1) { world, holders in
                let owner = try world.owner { $0.quorum = 1 }
                let thief = try world.owner(2) { $0.quorum = 1 }
                for one in [owner, thief] {
                    one.tree.write("/home/one", [1, 2, 3])
                    try await one.backup()
                }
                let first = try #require(try await owner.catalog.head())
                try await owner.backup()
                let chunk = try #require(try await thief.replicaMap().keys.first)
                #expect(try await put(first, of: thief, for: chunk, provedBy: thief, at: holders[0]) == nil)
                #expect(try await heads(of: owner, at: holders) == [2])
                #expect(holders[0].context.counters.values.dropped["bad signature"] == 1)
            }
        }

        /// The head that the holder keeps then; `nil` when it is silent.
        private func put(
            _ head: HeadRecord, of owner: TestOwner, for chunk: ChunkID, provedBy other: TestOwner,
            at holder: TestHolder
        ) async throws -> HeadHeld? {
            let context = owner.context
            let claim = try other.context.keys.ownership.keys(of: chunk)
            return try? await context.peers.ask(holder.id, .keep, timeout: .seconds(5)) { request in
                let put = HeadPut.signed(
                    head.bytes, replacing: Bytes32(), context: request, chunks: [chunk], by: context.keys.head)
                return try OwnershipRequest(.keepHead(put), context: request, chunks: [chunk]).signed(
                    with: { _ in claim }, entropy: context.entropy)
            } accept: {
                try? HeadHeld.verified(Array($0), from: holder.id, request: $1)
            }
        }

        /// Runs `body` with an owner of three snapshots, and a copy of its catalog after the first.
        private func withOldCopy(
            _ body: (World, [TestHolder], _ owner: TestOwner, _ old: TestOwner) async throws -> Void
        ) async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner()
                owner.tree.fillHome()
                try await owner.backup()
                let old = try world.owner(catalog: owner.catalog.copy())
                old.tree.fillHome()
                for _ in 0..<2 { try await owner.backup() }
                try await body(world, holders, owner, old)
            }
        }

        /// The numbers of the heads that these holders keep.
        private func heads(of owner: TestOwner, at holders: [TestHolder]) async throws -> Set<UInt64> {
            var found: Set<UInt64> = []
            for holder in holders {
                guard let head = try await holder.index.head(for: owner.context.keys.headKey) else { continue }
                found.insert(try CatalogHead.verified(head).sequence)
            }
            return found
        }

        /// The clock was ahead once, and is right again.
        @Test func theLatestSnapshotIsTheLastWhateverTheClockSays() async throws {
            try await World.with(holders: 1) { world, _ in
                let owner = try world.owner { $0.quorum = 1 }
                owner.tree.write("/home/one", [1])
                let ahead = OwnerContext(
                    keys: owner.context.keys, catalog: owner.catalog, fabric: owner.connection,
                    time: ShiftedTime(base: world.time, by: .seconds(60)), entropy: SystemEntropy(),
                    settings: owner.context.settings, ownNode: nil)
                let early = try await Backup(ahead, tree: owner.tree, observer: { _ in }).run(
                    BackupTask([InMemoryTree.path("/home")])
                ).snapshot
                let late = try await owner.backup().snapshot
                #expect(early.createdAt > late.createdAt)
                #expect(try await owner.catalog.snapshots().map(\.id) == [early.id, late.id])
                let again = try world.owner { $0.quorum = 1 }
                #expect(try await again.recover().snapshots.map(\.id) == [early.id, late.id])
            }
        }

        @Test func anEmptyCatalogOfAnOwnerWithAHistoryIsRefused() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                owner.tree.fillHome()
                try await owner.backup()
                let empty = try world.owner()
                empty.tree.fillHome()
                await #expect(throws: HistoryError.behind(known: 0, found: 1)) { try await empty.backup() }
            }
        }

        @Test func twoOwnersWithOneKeyAreFoundOutAndRecoveryLeadsOn() async throws {
            try await World.with(holders: 4) { world, holders in
                let first = try world.owner { $0.quorum = 2 }
                let second = try world.owner { $0.quorum = 2 }
                for (owner, absent) in [(first, holders[2...]), (second, holders[..<2])] {
                    owner.tree.fillHome(seed: owner.catalog === first.catalog ? 1 : 2)
                    for holder in absent { holder.connection.setCut(true) }
                    try await owner.backup()
                    for holder in absent { holder.connection.setCut(false) }
                }
                for owner in [first, second] {
                    await #expect(throws: HistoryError.forked(at: 1)) { try await owner.backup() }
                }
                let third = try world.owner { $0.quorum = 2 }
                third.tree.fillHome(seed: 1)
                _ = try await third.recover()
                #expect(try await third.backup().headCopies == 4, "its head is newer than those of both branches")
                #expect(try await third.catalog.snapshots().count == 3)
                await #expect(throws: HistoryError.self) { try await first.backup() }
                let fourth = try world.owner { $0.quorum = 2 }
                #expect(try await fourth.recover().snapshots.count == 3)
            }
        }

        /// Every copy of the list is gone, and the heads are there: told first, and then there is a way on.
        @Test func aHeadWithoutItsListIsNotTheEnd() async throws {
            try await World.with(holders: 2) { world, holders in
                let owner = try world.owner { $0.quorum = 2 }
                owner.tree.fillHome()
                try await owner.backup()
                for holder in holders { try await holder.deleteBlobs() }
                let next = try world.owner { $0.quorum = 2 }
                next.tree.fillHome()
                await #expect(throws: RecoverError.unreadable(head: 1, readable: nil)) { try await next.recover() }
                #expect(try await next.catalog.head() == nil, "nothing is given up unasked")
                let result = try await next.recover(withoutList: true)
                #expect(result.isListLost && result.snapshots == [] && result.headSequence == 1)
                #expect(
                    next.notes.value.contains {
                        $0.text.contains("abandoning the snapshots that appear only in the missing snapshot list")
                    })
                let backup = try await next.backup()
                #expect(backup.isProtected, "\(backup)")
                #expect(try await next.catalog.head()?.sequence == 2)
                let third = try world.owner { $0.quorum = 2 }
                #expect(try await third.recover().snapshots.count == 1)
            }
        }

        /// The holder that has the newest list is away, and one with an older head is here: the snapshots in between are not
        /// dropped unasked.
        @Test func theNewestSnapshotsAreNotGivenUpForAnOlderList() async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner {
                    $0.quorum = 1
                    $0.scatter()
                }
                owner.tree.write("/home/file", testBytes(200_000))
                try await owner.backup()
                // All of them keep the first head, however busy this machine is.
                let first = try #require(await owner.catalog.head())
                var settings = owner.context.settings
                settings.quorum = holders.count
                try await HeadKeeper(owner.context.with(settings)).spread(first)
                let before = try await owner.replicaMap()
                world.fabric.intercept { [id = holders[2].id] crossing in
                    crossing.kind == .question(.keep) && crossing.node == id ? .drop : .pass
                }
                owner.tree.write("/home/other", testBytes(100_000, seed: 2))
                try await owner.backup()
                // What came with the second backup is gone, but for the head.
                let news = try await owner.replicaMap().keys.filter { before[$0] == nil }
                for holder in holders {
                    let gone = try await holder.holdings().filter { news.contains($0.chunk) }
                    holder.blobs.lose(gone.map(\.key))
                }
                let next = try world.owner { $0.quorum = 1 }
                await #expect(throws: RecoverError.unreadable(head: 2, readable: 1)) { try await next.recover() }
                #expect(try await next.catalog.head() == nil)
                let old = try world.owner { $0.quorum = 1 }
                let result = try await old.recover(withoutList: true)
                #expect(result.isListLost && result.snapshots.count == 1 && result.headSequence == 1)
            }
        }

        /// The leases ended while the machine was lost: what is in the trash still is found, and taken out of it.
        @Test func whatLiesInTheTrashIsFoundWithoutACatalog() async throws {
            try await World.with(holders: 2) { world, holders in
                let owner = try world.owner { $0.quorum = 2 }
                owner.tree.fillHome()
                let made = try await owner.backup()
                for holder in holders {
                    var holdings = try await holder.holdings()
                    for index in holdings.indices {
                        holdings[index].state = .trashed
                        holdings[index].trashedUntil = world.time.now.advanced(by: .seconds(86_400))
                    }
                    try await holder.index.commit(holdings)
                }
                let next = try world.owner { $0.quorum = 2 }
                let result = try await next.recover()
                #expect(result.snapshots.map(\.id) == [made.snapshot.id] && result.missingChunks == 0)
                #expect(result.replicas == 2 * result.chunks)
                let expected = owner.original
                #expect(try await next.restore(made.snapshot) == expected)
                let healed = try await next.heal()
                #expect(healed.unrecoverable == [] && healed.stillBelow == 0)
                for holder in holders {
                    #expect(try await holder.holdings().allSatisfy { $0.state == .stored })
                }
            }
        }

        /// One part of a restore that fails ends the others.
        @Test func aManifestThatCannotBeHadEndsTheRestore() async throws {
            try await World.with(holders: 2) { world, holders in
                let owner = try world.owner { $0.quorum = 2 }
                owner.tree.fillHome()
                let made = try await owner.backup()
                for holder in holders { try await holder.deleteBlobs() }
                // Nothing is kept locally here, and nothing is known of who holds what.
                let other = try world.owner { $0.quorum = 2 }
                try await other.context.vaults.join(owner.context.vaults.sealed())
                await #expect(throws: ChunkUnavailable.self) { try await other.restore(made.snapshot) }
            }
        }

        @Test func silenceIsNoReasonToStop() async throws {
            try await World.with(holders: 2) { world, holders in
                let owner = try world.owner { $0.quorum = 2 }
                owner.tree.fillHome()
                try await owner.backup()
                let empty = try world.owner()
                for holder in holders { holder.connection.setCut(true) }
                try await HistoryGuard(empty.context).check()
                for holder in holders { holder.connection.setCut(false) }
                await #expect(throws: HistoryError.self) { try await HistoryGuard(empty.context).check() }
            }
        }
    }
}

extension World {
    /// Holders say later what heads they keep.
    fileprivate func slowHeads(by delay: Duration) {
        fabric.intercept { crossing in
            switch crossing.kind {
            case .answer(.head), .answer(.keep): delay > .zero ? .delay(delay) : .pass
            default: .pass
            }
        }
    }
}
