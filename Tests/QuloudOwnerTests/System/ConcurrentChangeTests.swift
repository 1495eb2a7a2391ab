import QuloudFixtures
import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudOwner

extension SystemTests {
    /// A change applies to the current state, under its lock.
    @Suite struct ConcurrentChangeTests {
        private func pin(_ snapshot: Snapshot, _ owner: TestOwner) async throws {
            _ = try await HistoryWriter(owner.context).write(.annotate([snapshot.id]) { $0.isPinned = true })
        }

        @Test func aPinThatIsSetDuringAResealStays() async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner()
                owner.tree.write("/home/file", testBytes(100_000))
                let snapshot = try await owner.backup().snapshot
                try await owner.context.vaults.rotate(KeyRing.usual, takingEarlier: true)
                // The reseal has to fetch the file, which it does after it has read the list of snapshots.
                owner.tree.remove("/home/file")
                let (fetching, pinned) = (Promise<Void>(), Promise<Void>())
                for holder in holders {
                    holder.cheat.withLock {
                        $0 = { question, honest in
                            if question.kind == .retrieve {
                                fetching.fulfil(.success(()))
                                try? await pinned.value()
                            }
                            return await honest(question)
                        }
                    }
                }
                async let resealed = Reseal(owner.context, tree: owner.tree).run(KeyRing.usual)
                try await fetching.value()
                try await pin(snapshot, owner)
                pinned.fulfil(.success(()))
                #expect(try await resealed.snapshots == 1)
                let after = try #require(try await owner.catalog.snapshots().first)
                #expect(after.notes.isPinned && after.manifest != snapshot.manifest)
            }
        }

        @Test func aSnapshotThatWasPinnedMeanwhileIsNotForgotten() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                owner.tree.write("/home/file", testBytes(1000))
                let snapshot = try await owner.backup().snapshot
                try await pin(snapshot, owner)
                try await owner.forget(snapshot)
                #expect(try await owner.catalog.snapshots().map(\.id) == [snapshot.id])
            }
        }

        @Test func nothingIsReleasedDuringAnUpload() async throws {
            try await World.with(holders: 1) { world, holders in
                let owner = try world.owner { ($0.quorum, $0.guardFor) = (1, .zero) }
                owner.tree.write("/home/file", testBytes(300_000))
                try await owner.forget(try await owner.backup().snapshot)
                #expect(try await owner.prune().chunks > 0)
                let during = try await owner.context.releaseLock.uploading { try await owner.release() }
                #expect(during == Releases())
                #expect(try await holders[0].holdings().allSatisfy { $0.state == .stored })
                #expect(try await owner.release().released > 0)
            }
        }

        @Test func noUploadBeginsDuringARelease() async throws {
            try await World.with(holders: 1) { world, _ in
                let owner = try world.owner { $0.quorum = 1 }
                owner.tree.write("/home/file", testBytes(300_000))
                let backup = try await owner.context.releaseLock.releasing(world.time) {
                    let backup = Task { try await owner.backup() }
                    try await world.time.sleep(for: .seconds(20))
                    #expect(!world.crossings.value.contains { $0.kind == .ticket })
                    return backup
                }
                #expect(try await backup?.value.isProtected == true)
            }
        }

        @Test func aHolderThatCouldNotBeAskedIsNeitherCountedNorBlamed() async throws {
            try await World.with(holders: 2) { world, holders in
                let owner = try world.owner { ($0.quorum, $0.brokerPatience) = (2, .seconds(60)) }
                owner.tree.write("/home/file", testBytes(10_000))
                let snapshot = try await owner.backup().snapshot
                world.fabric.setReachable(false)
                let unconfirmed = try await RollCall(owner.context).confirmHolders(besides: [holders[0].id])
                #expect(unconfirmed == [holders[1].id])
                #expect(try await owner.catalog.silences()[holders[1].id]?.missedAt == nil)
                let protection = try await BackupProtection(owner.context, tree: owner.tree, without: unconfirmed) {
                    _ in
                }
                .complete(snapshot, try #require(try await owner.catalog.head()), after: PlacementSummary())
                #expect(protection.offlineHolders == unconfirmed && protection.outlook.spareHolders == 0)
            }
        }

        /// No timeout can help here: only the removal tells the run to look for the holder that it does not know yet.
        @Test(.timeLimit(.minutes(10))) func aHolderThatIsRemovedDuringARunIsReplacedAtOnce() async throws {
            try await World.with(holders: 1) { world, holders in
                let owner = try world.owner {
                    $0.quorum = 1
                    ($0.placement.askOthersAfter, $0.placement.giveUpAfter) = (.seconds(9_000_000), .seconds(9_000_000))
                }
                await holders[0].stopAccepting()
                let progress = ProgressMeter(BackupProgress(), time: world.time) { _ in }
                let run = try await PlacingRun(owner.context, vault: owner.context.keys.own, progress: progress)
                let (chunk, summary) = try await run.placing {
                    let slot = try await run.stage.submit(testBytes(1000)[...], source: [], purpose: .data)
                    let chunk = try await slot.value().ref.id
                    while try await owner.catalog.chunks([chunk]).isEmpty {
                        try await TestTime.pause(for: .milliseconds(10))
                    }
                    await holders[0].stop()
                    _ = try await world.join(2)
                    _ = try await RollCall(owner.context).expel([holders[0].id])
                    return chunk
                }
                let replicas = try await owner.catalog.replicas(of: [chunk])[chunk, default: []]
                #expect(summary.complete == 1 && replicas.count == 1 && replicas.first?.node != holders[0].id)
            }
        }

        @Test func aReceiptThatArrivesAfterItsHolderWasRemovedDoesNotCount() async throws {
            try await World.with(holders: 1) { world, holders in
                let owner = try world.owner { $0.quorum = 1 }
                owner.tree.write("/home/file", testBytes(300_000))
                let snapshot = try await owner.backup().snapshot
                let replicas = try await owner.catalog.replicas(after: nil, on: nil, limit: 100)
                let node = try #require(try await owner.catalog.nodes().first)
                _ = try await world.join(2)
                await holders[0].stop()
                _ = try await RollCall(owner.context).expel([node.id])
                // What a running backup had received before the removal.
                try await owner.catalog.answered([node.id], challenge: false)
                try await owner.catalog.record(replicas.map { AcceptedReplica(replica: $0, node: node) })
                #expect(try await owner.heal().healed == replicas.count)
                #expect(try await owner.restore(snapshot) == owner.original)
            }
        }
    }
}
