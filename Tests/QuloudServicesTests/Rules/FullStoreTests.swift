import QuloudCore
import QuloudCrypto
import QuloudHolder
import QuloudPresentation
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudOwner
@testable import QuloudServices

/// An own store with space for 4 MB.
@Suite(.virtualTime) struct FullStoreTests {
    private struct Small {
        let home: Home
        let place: InMemoryStorePlace
        let id: NodeID

        var context: OwnerContext { get async throws { try await home.node().owner().context } }

        /// Uploads data as a backup does that never gets to its snapshot.
        func leaveUnfinished(_ count: Int) async throws -> [ChunkRef] {
            let context = try await context
            let run = try await PlacingRun(
                context, vault: try await context.vaults.current(KeyRing.usual),
                progress: ProgressMeter(BackupProgress(), time: context.time) { _ in })
            return try await run.placing {
                var chunks: [ChunkRef] = []
                for number in 0..<count / 500_000 {
                    let bytes = testBytes(500_000, seed: 100 + UInt64(number))
                    chunks.append(try await run.stage.submit(bytes[...], source: [], purpose: .data).value().ref)
                }
                return chunks
            }.0
        }

        /// Takes every byte, the reserve too.
        func fill() async throws -> PackID {
            let pack = PackID(Bytes32())
            let batch = place.blobs.batch(into: pack, isNew: true)
            let free = try await place.blobs.room().freeBytes
            try await batch.write([UInt8](repeating: 0, count: Int(free))[...], at: 0)
            try await batch.commit()
            return pack
        }

        private static let friendsRoom = 2 * Announcement.roomMin

        static func nearItsReserve(_ settings: inout HolderSettings) {
            settings.reserveFreeBytes = (1 << 40) - friendsRoom
        }

        /// Leaves a friend that is `nearItsReserve` nothing else.
        func fillFriend() async throws {
            let batch = home.holders[0].blobs.batch(into: PackID(Bytes32()), isNew: true)
            try await batch.write([UInt8](repeating: 0, count: Int(Self.friendsRoom))[...], at: 0)
            try await batch.commit()
        }

        func backUp(_ folder: String, _ count: Int, seed: UInt64) async throws -> SnapshotID {
            home.tree.write("\(folder)/file", testBytes(count, seed: seed))
            return try await home.node().owner().backup(BackupTask([Array(folder.utf8)])) { _ in }.snapshot.id
        }
    }

    private func withStore(
        isBucket: Bool, holders: Int = 0, role: StoreRole = .extra, friend: ((inout HolderSettings) -> Void)? = nil,
        _ body: (Small) async throws -> Void
    ) async throws {
        try await Home.with(holders: holders) { home in
            if let friend { try await home.addHolder(friend) }
            (home.settings.isAlone, home.sets) = (home.holders.isEmpty, [])
            let reserve = isBucket ? 0 : OwnStore.reserve(sharesDisk: false)
            let place = InMemoryStorePlace(isBucket: isBucket, totalBytes: reserve + 4_000_000)
            let secret = SecretBytes(copying: testBytes(NodeKeys.secretCount))
            var store = OwnStore(
                "small", id: try NodeKeys(secret: secret).id, at: StoreSite(isBucket ? "s3://b" : "/b"))
            store.role = role
            let context = try await home.node().owner().context
            let key = try StoreKeyFile(.init(secret: secret, name: "small"), for: context.keys)
            place.change { ($0.id, $0.files) = (store.id, [StoreKeyFile.name: key.bytes]) }
            let ports = StorePorts { _ in
                place.medium()
            } openIndex: { _ in
                StoreIndex(InMemoryChunkIndex(), .new, complete: {}, close: { _ in })
            } keepIndexes: { _ in
            } sharesDisk: { _ in
                false
            }
            let keeper = StoreKeeper(context, ports: ports, isDaemon: false, mayWrite: true) { _ in }
            try await keeper.configure([store])
            await context.stores.lookAgain.value()
            try await body(Small(home: home, place: place, id: store.id))
            await keeper.close()
        }
    }

    @Test func aFullDiskIsFullBeforeAnyWriteIsRefused() async throws {
        try await withStore(isBucket: false, holders: 1) { small in
            _ = try await small.backUp("/films", 6_000_000, seed: 1)
            let context = try await small.context
            // All that a new process knows.
            context.destinations.apply(.attached, to: small.id)
            let stores = try await small.home.perform(StoresRequest())
            let table = stores.table(TimeText(now: small.home.time.now.milliseconds))
            #expect(table.contains("FULL") && !table.contains("catching up"), "\(table)")
            #expect(try await small.home.alarms().contains { $0.name == .ownStoreFull })
        }
    }

    @Test func dataThatWasPrunedWhileTheClockWasAheadLeavesTheTrash() async throws {
        try await withStore(isBucket: false) { small in
            let (home, time) = (small.home, small.home.time)
            let old = try await small.backUp("/films", 1_000_000, seed: 1)
            _ = try await small.backUp("/letters", 1000, seed: 2)
            time.pass(Home.day * 330)
            _ = try await home.node().owner().forget([old]) { _ in }
            try await home.perform(PruneRequest())
            time.pass(Home.day * -330)
            let holder = try #require(try await small.context.stores[small.id]?.holder)
            try await holder.emptyTrash()
            #expect(try await holder.context.index.usage().trashedChunks > 0)
            time.pass(holder.context.settings.trash + .seconds(1))
            try await holder.emptyTrash()
            #expect(try await holder.context.index.usage().trashedChunks == 0)
        }
    }

    @Test(arguments: [false, true]) func anUnfinishedUploadMakesWayForTheNextBackup(isBucket: Bool) async throws {
        try await withStore(isBucket: isBucket) { small in
            let letters = try await small.backUp("/letters", 100_000, seed: 1)
            _ = try await small.leaveUnfinished(3_000_000)
            _ = try await small.backUp("/photos", 2_000_000, seed: 2)
            #expect(try await small.home.restored() == ["/photos/file": testBytes(2_000_000, seed: 2)])
            #expect(try await small.home.restored(letters.description) == ["/letters/file": testBytes(100_000)])
            #expect(try await small.home.alarms().isEmpty)
        }
    }

    @Test(arguments: [false, true]) func aBackupThatIsTooLargeNamesTheLimitAndCostsNoSnapshot(isBucket: Bool)
        async throws
    {
        try await withStore(isBucket: isBucket) { small in
            _ = try await small.backUp("/letters", 1_000_000, seed: 1)
            for _ in 0..<2 {
                let full = await #expect(throws: DestinationsFull.self) {
                    try await small.backUp("/films", 5_000_000, seed: 2)
                }
                let cause = isBucket ? "the bucket has reached its cap" : "only the reserve of 64.0 MiB is left"
                #expect(full?.failure.message.hasPrefix("store small is full: \(cause)") == true)
            }
            #expect(try await small.home.alarms().contains { $0.name == .ownStoreFull })
            #expect(try await small.home.restored() == ["/letters/file": testBytes(1_000_000)])
        }
    }

    @Test func aLargeFileKeepsItsUploadForAsLongAsItIsToBeSaved() async throws {
        try await withStore(isBucket: true) { small in
            let (context, tree, path) = (try await small.context, small.home.tree, Array("/films/file".utf8))
            tree.write("/films/file", testBytes(5_000_000))
            let task = BackupTask([Array("/films".utf8)])
            let chunks = try await small.leaveUnfinished(1_000_000)
            let progress = FileProgress(
                series: task.series.key, number: 0, path: try #require(TreePath(Array(path.dropFirst()))),
                stamp: try await tree.entry(at: path).stamp,
                segments: chunks.enumerated().map {
                    Segment(
                        fileOffset: Int64($0) * 500_000, length: 500_000, chunk: $1, chunkOffset: 0, digest: Bytes32())
                })
            try await context.keep(progress, of: progress.subject)
            let retried = try await RetriedWork(task, of: tree, in: context)
            let owner = try await small.home.node().owner()
            #expect(try await !owner.freeSpace(in: context.stores.all, for: retried) { _ in })
            tree.remove("/films/file")
            #expect(try await owner.freeSpace(in: context.stores.all, for: retried) { _ in })
            #expect(try await small.home.catalog.chunks(chunks.map(\.id)).isEmpty)
        }
    }

    @Test func aFriendKeepsTheUploadThatAFullStoreDrops() async throws {
        try await withStore(isBucket: false, holders: 1) { small in
            let unfinished = try await small.leaveUnfinished(3_000_000).map(\.id)
            _ = try await small.backUp("/photos", 2_000_000, seed: 2)
            let owner = try await small.home.node().owner()
            try await owner.catchUpStores { _ in }
            let replicas = try await small.home.catalog.replicas(of: unfinished)
            #expect(unfinished.allSatisfy { replicas[$0]?.map(\.node) == [small.home.holders[0].keys.id] })
            #expect(try await small.home.catalog.pendingReleases().isEmpty)
            #expect(try await owner.currentStores() == [small.id] && owner.fullStores.isEmpty)
            // Once the upload is pruned, it excuses no other chunk that the store misses.
            #expect(owner.context.stores[small.id]?.record.outOfReach ?? 0 > 0)
            _ = try await owner.prune(isDry: false) { _ in }
            #expect(owner.context.stores[small.id]?.record.outOfReach == 0)
        }
    }

    @Test(arguments: [false, true]) func forgettingNeedsNoFreeByte(isBucket: Bool) async throws {
        try await withStore(isBucket: isBucket) { small in
            let letters = try await small.backUp("/letters", 100_000, seed: 1)
            let films = try await small.backUp("/films", 2_000_000, seed: 2)
            // The list of the store's head stays, so it must not share a pack with all that can go.
            try await small.home.node().owner().writeHistory(.annotate([letters]) { $0.tags = ["kept"] }) { _ in }
            _ = try await small.fill()
            try await small.home.perform(ForgetRequest(snapshots: [films.description]))
            try await small.home.perform(PruneRequest())
            #expect(try await small.place.blobs.room().freeBytes > 1_000_000)
            #expect(try await small.context.storesWithNewestHead() == [small.id])
            #expect(try await small.home.snapshots() == [letters.description])
            #expect(try await small.home.restored() == ["/letters/file": testBytes(100_000)])
        }
    }

    @Test func aForgetThatFreesNothingReachesTheStoreOnceItHasSpace() async throws {
        try await withStore(isBucket: true) { small in
            let first = try await small.backUp("/letters", 100_000, seed: 1)
            _ = try await small.backUp("/letters", 100_000, seed: 1)
            let filler = try await small.fill()
            let failure = await #expect(throws: Failure.self) {
                try await small.home.perform(ForgetRequest(snapshots: [first.description]))
            }
            #expect(failure?.message.hasPrefix("forgot 1 snapshot on this machine") == true)
            #expect(try await small.context.storesWithNewestHead().isEmpty)
            let alarms = try await small.home.alarms()
            #expect(alarms.contains { $0.name == .ownStoreFull } && !alarms.contains { $0.severity == .loss })
            #expect(try await Heal(small.context, tree: small.home.tree) { _ in }.run().unrecoverable.isEmpty)
            try await small.place.blobs.remove([filler])
            try await small.home.node().owner().catchUpStores { _ in }
            #expect(try await small.context.storesWithNewestHead() == [small.id])
            #expect(try await small.home.alarms().isEmpty)
        }
    }

    @Test func aStoreIsBehindWhenASnapshotNeedsWhatItHasDropped() async throws {
        try await withStore(isBucket: false, holders: 1) { small in
            let films = try await small.backUp("/films", 3_000_000, seed: 3)
            let film = try #require(try await small.home.catalog.allSnapshots().first)
            try await small.home.perform(ForgetRequest(snapshots: [films.description]))
            _ = try await small.backUp("/photos", 2_000_000, seed: 2)
            let owner = try await small.home.node().owner()
            try await owner.catchUpStores { _ in }
            try #require(try await owner.currentStores() == [small.id])
            // The friend still has the film, so no upload finds the store full.
            #expect(try await owner.bringBack(film) { _ in } == 0)
            #expect(try await owner.context.storesWithNewestHead().isEmpty)
            try await owner.catchUpStores { _ in }
            #expect(try await owner.currentStores().isEmpty)
        }
    }

    @Test(arguments: [false, true]) func aFullStoreKeepsItsLastWholeSnapshotUntilAsked(isBucket: Bool) async throws {
        try await withStore(isBucket: isBucket, holders: 1) { small in
            let old = try await small.backUp("/films", 3_000_000, seed: 1)
            let owner = try await small.home.node().owner()
            let snapshot = try #require(try await small.home.catalog.allSnapshots().first)
            let content = try await ManifestReader(owner.context).root(of: snapshot).parts.joined().map(\.id)
            _ = try await small.backUp("/films", 2_500_000, seed: 2)
            try await owner.forget([old]) { _ in }
            _ = try await owner.prune(isDry: false) { _ in }
            try await owner.catchUpStores { _ in }
            #expect(try await small.home.catalog.chunks(content).isEmpty)
            #expect(try await small.home.catalog.pendingReleases()[small.id]?.bytes ?? 0 > 3_000_000)
            let status = try #require(try await owner.storeStatuses()?.first)
            #expect(status.isFull && !status.isCurrent)
            #expect(status.hint?.contains("`quloud prune --make-room small`") == true)
            try await small.home.perform(PruneRequest(makesRoomIn: "small"))
            #expect(try await owner.currentStores() == [small.id] && owner.fullStores.isEmpty)
        }
    }

    @Test func theReplicasOfAnEmptiedStoreAreMadeAgainElsewhere() async throws {
        try await withStore(isBucket: true, holders: 3, role: .counted) { small in
            _ = try await small.backUp("/letters", 100_000, seed: 1)
            let context = try await small.context
            #expect(try await context.catalog.chunksBelowQuorum(after: nil, limit: 1).isEmpty)
            small.place.change { $0.id = nil }
            await context.stores.lookAgain.value()
            #expect(try await Heal(context, tree: small.home.tree) { _ in }.run().replicasPlaced > 0)
            #expect(try await context.catalog.chunksBelowQuorum(after: nil, limit: 1).isEmpty)
            small.place.change { $0.id = small.id }
            await context.stores.lookAgain.value()
            #expect(try await context.catalog.summary().stores.map(\.role) == [.counted])
        }
    }

    @Test func aDelegateIsToReplaceTheReplicasOfAnEmptiedStore() async throws {
        try await withStore(isBucket: true, holders: 3, role: .counted) { small in
            _ = try await small.backUp("/letters", 100_000, seed: 1)
            let context = try await small.context
            func copies() async throws -> Set<Int> {
                var list = RepairList(context, rebuildsPieces: false)
                return Set(try await list.next()?.flatMap(\.rows).map(\.copies) ?? [])
            }
            #expect(try await copies() == [2])
            small.place.change { $0.id = nil }
            await context.stores.lookAgain.value()
            #expect(try await copies() == [3])
        }
    }

    @Test func aDiskThatCannotGetTheNewDataKeepsItsOldSnapshot() async throws {
        try await withStore(isBucket: false, holders: 1) { small in
            let old = try await small.backUp("/letters", 100_000, seed: 1)
            let owner = try await small.home.node().owner()
            small.place.change { $0.id = nil }
            await owner.context.stores.lookAgain.value()
            _ = try await small.backUp("/letters", 100_000, seed: 2)
            try await owner.forget([old]) { _ in }
            _ = try await owner.prune(isDry: false) { _ in }
            small.home.tree.remove("/letters/file")
            small.home.holders[0].blobs.setAbsent(true)
            small.place.change { $0.id = small.id }
            await owner.context.stores.lookAgain.value()
            try await owner.catchUpStores { _ in }
            try #require(owner.context.stores[small.id]?.record.outOfReach ?? 0 > 0)
            #expect(try await owner.context.storesWithNewestHead().isEmpty)
            #expect(try await small.home.catalog.pendingReleases()[small.id]?.bytes ?? 0 > 100_000)
        }
    }

    @Test func aFullFriendKeepsTheHeadOfTheSnapshotsThatItHas() async throws {
        try await withStore(isBucket: false, friend: Small.nearItsReserve) { small in
            let letters = try await small.backUp("/letters", 100_000, seed: 1)
            try await small.fillFriend()
            _ = try await small.backUp("/photos", 1_000_000, seed: 2)
            try await small.home.node().owner().publishHead()
            let refusal = await #expect(throws: Failure.self) { try await small.home.perform(PruneRequest()) }
            #expect(refusal?.message.contains(") is full") == true)

            // The fire takes the disk too.
            small.home.loseMachine()
            _ = try await small.home.node().owner().recover { _ in }
            #expect(try await small.home.snapshots() == [letters.description])
            #expect(try await small.home.restored() == ["/letters/file": testBytes(100_000)])
        }
    }

    @Test func aPruneGivesTheListToAFriendWhoseQuotaIsUsedUp() async throws {
        // One small chunk overdraws this quota. With any of it left, the friend would get the next backup.
        try await withStore(isBucket: false, friend: { $0.grantBytes = 50_000 }) { small in
            _ = try await small.backUp("/letters", 100_000, seed: 1)
            _ = try await small.backUp("/photos", 100_000, seed: 2)
            try #require(try await small.home.catalog.headKeepers().isEmpty)
            try await small.home.perform(PruneRequest(dropsUnfinished: true))
            #expect(try await small.home.catalog.headKeepers() == [small.home.holders[0].keys.id])
        }
    }

    @Test func forgettingFreesAStoreWhileTheFriendIsFullToo() async throws {
        try await withStore(isBucket: false, friend: Small.nearItsReserve) { small in
            let letters = try await small.backUp("/letters", 100_000, seed: 1)
            try await small.fillFriend()
            let films = try await small.backUp("/films", 2_000_000, seed: 2)
            let owner = try await small.home.node().owner()
            try await owner.writeHistory(.annotate([letters]) { $0.tags = ["kept"] }) { _ in }
            _ = try await small.fill()
            #expect(try await owner.forget([films]) { _ in } == ([films], 0))
            #expect(try await small.place.blobs.room().freeBytes > 1_000_000)
            #expect(try await small.context.storesWithNewestHead() == [small.id])
        }
    }

    @Test func onlyAFullQuotaCallsForMoreQuota() {
        for limit in SpaceLimit.allCases {
            let shortage = SpaceShortage(.member, limit: limit)
            #expect(shortage.hint.contains("quloud quota") == (limit == .quota) && !shortage.explanation.isEmpty)
        }
        #expect(SpaceShortage(.member, limit: nil).explanation.isEmpty)
        var locked = SpaceShortage(.bucket, limit: .disk)
        locked.lock = .seconds(30 * 86_400)
        #expect(locked.hint.contains("Object Lock") && locked.hint.contains("60 days"))
    }
}
