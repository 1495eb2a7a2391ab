import QuloudCrypto
import QuloudFixtures
import QuloudHolder
import QuloudOwner
import QuloudTestKit
import Testing

@testable import QuloudCore

extension SystemTests {
    /// Snapshots that are forgotten, and what becomes of their chunks.
    @Suite struct ForgettingTests {
        /// Two snapshots that share some of their files.
        private func withTwoSnapshots(
            guardFor: Duration = .zero,
            _ body: (World, [TestHolder], TestOwner, [Snapshot]) async throws -> Void
        ) async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner { $0.guardFor = guardFor }
                owner.tree.write("/home/kept", testBytes(300_000))
                owner.tree.write("/home/old", testBytes(400_000, seed: 2))
                let first = try await owner.backup().snapshot
                owner.tree.remove("/home/old")
                owner.tree.write("/home/new", testBytes(100_000, seed: 3))
                let second = try await owner.backup().snapshot
                try await body(world, holders, owner, [first, second])
            }
        }

        @Test func onlyWhatNoSnapshotNeedsIsLetGo() async throws {
            try await withTwoSnapshots { _, holders, owner, snapshots in
                let before = try await owner.replicaMap()
                #expect(try await owner.prune(isDry: true).bytes < 10_000, "old lists of snapshots, and nothing else")
                try await owner.forget(snapshots[0])
                let dry = try await owner.prune(isDry: true)
                #expect(dry.bytes > 400_000 && dry.byNode.count == 3)
                #expect(Set(try await owner.replicaMap().keys).isSuperset(of: before.keys), "it was dry")
                #expect(try await owner.prune() == dry)
                let released = try await owner.release()
                #expect(released == Releases(released: dry.chunks * 3))
                for holder in holders {
                    #expect(try await holder.holdings().count { $0.state == .trashed } == dry.chunks)
                }
                #expect(try await owner.audit().lost.isEmpty)
                #expect(try await owner.heal() == HealResult())
                #expect(try await owner.restore(snapshots[1]) == owner.original)
                #expect(try await owner.prune().chunks == 0)
            }
        }

        @Test func aRecoveryFindsWhatIsLeft() async throws {
            try await withTwoSnapshots { world, _, owner, snapshots in
                try await owner.forget(snapshots[0])
                _ = try await owner.prune()
                _ = try await owner.release()
                let again = try world.owner()
                let found = try await again.recover()
                #expect(found.snapshots == [snapshots[1]] && found.missingChunks == 0)
                #expect(try await again.replicaMap().count <= owner.replicaMap().count)
                // An old copy of the catalog does not bring back what was forgotten since.
                let old = try world.owner(catalog: owner.catalog.copy())
                try await owner.forget(snapshots[1])
                #expect(try await old.recover().snapshots.isEmpty)
            }
        }

        @Test func aHolderThatIsAwayIsAskedWhenItIsBack() async throws {
            try await withTwoSnapshots { _, holders, owner, snapshots in
                try await owner.forget(snapshots[0])
                let chunks = try await owner.prune().chunks
                holders[0].connection.setCut(true)
                #expect(try await owner.release().released == chunks * 2)
                #expect(try await owner.catalog.pendingReleases().keys.sorted() == [holders[0].id])
                holders[0].connection.setCut(false)
                #expect(try await owner.release().released == chunks)
                #expect(try await holders[0].holdings().count { $0.state == .trashed } == chunks)
            }
        }

        /// It was let go, and not released everywhere: it is placed as something new.
        @Test func whatIsWantedAgainIsStoredAgain() async throws {
            try await withTwoSnapshots { _, holders, owner, snapshots in
                try await owner.forget(snapshots[0])
                _ = try await owner.prune()
                holders[0].connection.setCut(true)
                _ = try await owner.release()
                holders[0].connection.setCut(false)
                owner.tree.write("/home/old", testBytes(400_000, seed: 2))
                let third = try await owner.backup()
                #expect(third.isProtected)
                _ = try await owner.release()
                #expect(try await owner.audit().lost.isEmpty)
                for holder in holders { _ = try await ExpireLeases(holder.context).sweep() }
                owner.pass(.seconds(8 * 86_400))
                for holder in holders { _ = try await ExpireLeases(holder.context).sweep() }
                #expect(try await owner.restore(third.snapshot) == owner.original)
            }
        }

        @Test func aForgottenSnapshotComesBackWhileTheTrashLasts() async throws {
            try await withTwoSnapshots { _, holders, owner, snapshots in
                let original = try await owner.restore(snapshots[0])
                try await owner.forget(snapshots[0])
                #expect(try await BringBack(owner.context).run(snapshots[0]) == 0)
                #expect(try await owner.catalog.snapshots() == snapshots)
                try await owner.forget(snapshots[0])
                _ = try await owner.prune()
                _ = try await owner.release()
                #expect(try await BringBack(owner.context).run(snapshots[0]) == 0)
                #expect(try await owner.restore(snapshots[0]) == original)
                #expect(try await owner.replicaMap().values.allSatisfy { $0.count == 3 })
                try await owner.forget(snapshots[0])
                _ = try await owner.prune()
                _ = try await owner.release()
                owner.pass(.seconds(8 * 86_400))
                for holder in holders { _ = try await ExpireLeases(holder.context).sweep() }
                await #expect(throws: ChunkUnavailable.self) { try await BringBack(owner.context).run(snapshots[0]) }
            }
        }

        /// Whoever has the owner's keys cannot have everything deleted at once.
        @Test func whatIsGuardedStaysWhoeverAsks() async throws {
            try await withTwoSnapshots(guardFor: .seconds(30 * 86_400)) { _, holders, owner, snapshots in
                let held = try await holders[0].holdings().map(\.chunk)
                let requests = NodeRequests(owner.context)
                let answers = try await requests.release(owner.handles(of: held), at: holders[0].id)
                #expect(answers.allSatisfy { if case .guarded = $0 { true } else { false } })
                #expect(try await holders[0].holdings().allSatisfy { $0.state == .stored })
                // Surplus of a run is told within a day; after it a made-up run lets go of nothing either.
                owner.pass(.seconds(2 * 86_400))
                for run in try await owner.catalog.mailboxes() {
                    let chunks = try await owner.handles(of: held)
                    try await requests.commit(chunks, winners: [holders[1].id], of: run.id, at: holders[0].id)
                }
                #expect(try await holders[0].holdings().allSatisfy { $0.state == .stored })

                try await owner.forget(snapshots[0])
                let chunks = try await owner.prune().chunks
                #expect(try await owner.release() == Releases(guarded: chunks * 3))
                #expect(try await owner.release() == Releases(), "not asked again before it is over")
                owner.pass(.seconds(29 * 86_400))
                #expect(try await owner.release().released == chunks * 3)
            }
        }

        /// Somebody has the machine, forgets everything, prunes, and destroys the disk. The words bring it back.
        @Test func whoTakesOverTheMachineCannotEraseItsHistory() async throws {
            try await withTwoSnapshots(guardFor: .seconds(30 * 86_400)) { world, holders, owner, snapshots in
                let first = try await owner.restore(snapshots[0])
                owner.pass(.seconds(2 * 86_400))
                try await owner.forget(snapshots[0], snapshots[1])
                _ = try await owner.prune()
                _ = try await owner.release()
                let epochs = try await owner.context.vaults.all().epochs.map(\.id) + [owner.context.keys.own.epoch]
                for (holder, epoch) in holders.flatMap({ holder in epochs.map { (holder, $0) } }) {
                    _ = try await NodeRequests(owner.context).release(
                        try await holder.holdings().map { ChunkHandle($0.chunk, in: epoch) }, at: holder.id)
                }
                owner.pass(.seconds(10 * 86_400))
                for holder in holders { _ = try await ExpireLeases(holder.context).sweep() }
                #expect(try await world.owner().recover().snapshots.isEmpty)
                let again = try world.owner()
                let found = try await again.recover(withForgotten: true)
                #expect(found.snapshots.map(\.id) == snapshots.map(\.id) && found.missingChunks == 0)
                #expect(try await again.restore(snapshots[0]) == first)
                again.tree.write("/home/more", [1, 2, 3])
                #expect(try await again.backup().isProtected, "the history goes on")
            }
        }

        @Test func renewalExtendsTheGuard() async throws {
            try await withTwoSnapshots(guardFor: .seconds(10 * 86_400)) { _, holders, owner, _ in
                for _ in 0..<4 {
                    owner.pass(.seconds(6 * 86_400))
                    _ = try await RenewLeases(owner.context).run()
                }
                let now = owner.time.now
                for holder in holders {
                    let ends = try await holder.holdings().compactMap(\.guardedUntil)
                    #expect(ends.allSatisfy { $0.since(now) > .seconds(9 * 86_400) } && !ends.isEmpty)
                }
            }
        }

        /// Whoever is slower begins anew with what the other wrote.
        @Test func historyIsWrittenSideBySide() async throws {
            try await withTwoSnapshots { _, _, owner, snapshots in
                owner.tree.write("/home/more", testBytes(200_000, seed: 9))
                async let third = owner.backup()
                async let forgotten: Void = owner.forget(snapshots[0])
                async let also: Void = owner.forget(snapshots[1])
                _ = try await (forgotten, also)
                let snapshot = try await third.snapshot
                #expect(try await owner.catalog.snapshots() == [snapshot])
                #expect(snapshot.number > snapshots[1].number)
                let head = try #require(try await owner.catalog.head())
                #expect(head.sequence == 5)
                #expect(try await owner.catalog.history().map(\.sequence) == [1, 2, 3, 4, 5])
            }
        }

        /// Trials of the first version: it was proved, renewed and healed for ever.
        @Test func whatAnInterruptedBackupLeftIsPrunedAfterTheNext() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner { $0.guardFor = .zero }
                owner.tree.write("/home/file", testBytes(100_000))
                try await owner.backup()
                // All that it placed before it was killed.
                let run = try await PlacingRun(
                    owner.context, vault: owner.context.vaults.current(KeyRing.usual),
                    progress: ProgressMeter(.init(), time: owner.time) { _ in })
                _ = try await run.placing {
                    try await run.stage.submit(testBytes(500_000, seed: 5)[...], source: [], purpose: .data).value()
                }
                let left = try await owner.prune()
                #expect(left.bytes < 10_000, "the next backup goes on from it")
                try await owner.backup()
                let pruned = try await owner.prune()
                #expect(pruned.bytes > 100_000)
            }
        }

        /// One file that is gone everywhere is no fault of later backups of others.
        @Test func aLossIsThatOfItsSnapshots() async throws {
            try await World.with(holders: 1) { world, holders in
                let owner = try world.owner { $0.quorum = 1 }
                owner.tree.write("/home/lost", testBytes(300_000))
                let first = try await owner.backup().snapshot
                let manifest = try await ManifestReader(owner.context).root(of: first).parts.joined().map(\.id)
                let data = try await owner.catalog.chunks(Array(try await owner.replicaMap().keys)).values.filter {
                    $0.purpose == .data && !manifest.contains($0.id)
                }
                for holding in try await holders[0].holdings() where data.contains(where: { $0.id == holding.chunk }) {
                    holders[0].blobs.lose([holding.key])
                }
                owner.tree.remove("/home/lost")
                owner.tree.write("/home/other", testBytes(100_000, seed: 7))
                #expect(try await owner.audit().lost.count == data.count)
                let later = try await owner.backup()
                #expect(later.isProtected && later.chunksBelowQuorum == 0)
                #expect(try await owner.heal().unrecoverable.count == data.count)
                try await owner.forget(first)
                _ = try await owner.prune()
                #expect(try await owner.heal() == HealResult())
            }
        }
    }
}
