import QuloudCore
import QuloudCrypto
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudHolder
@testable import QuloudOwner
@testable import QuloudPresentation
@testable import QuloudServices

/// Status claims of a bucket only what the node has seen, and work that fails holds up no other.
@Suite(.virtualTime) struct StoreChoreTests {
    private final class Bucket {
        let home: Home
        let place = InMemoryStorePlace(isBucket: true)
        let passes = Latest(0)
        let refusesLocks = Latest(false)
        let opening = Latest<@Sendable () async throws -> Void>({})
        let id: NodeID
        let index = InMemoryChunkIndex()
        private var chores = StoreChores()
        private var keeper: StoreKeeper?

        init(_ home: Home) async throws {
            self.home = home
            let secret = SecretBytes(copying: testBytes(NodeKeys.secretCount))
            id = try NodeKeys(secret: secret).id
            let key = try StoreKeyFile(
                .init(secret: secret, name: "cloud"), for: await home.node().owner().context.keys)
            place.change { [id] in
                ($0.id, $0.files, $0.traits.isLockProven) = (id, [StoreKeyFile.name: key.bytes], true)
            }
        }

        /// Starts the node again, with this setting.
        func open(lockDays: Int, at address: String = "s3://backups/nas", waits: Bool = true) async throws {
            await close()
            home.restart()
            chores = StoreChores()
            place.change { [time = home.time, passes, refusesLocks] in
                $0.extendLocks = { () throws(BlobStoreError) in
                    passes.update { $0 += 1 }
                    if refusesLocks.value { throw BlobStoreError(.absent, "locking is denied") }
                    return time.now.advanced(by: Home.day * lockDays * 2)
                }
            }
            let ports = StorePorts { [place] _ in
                place.medium()
            } openIndex: { [index, opening] _ in
                try await opening.value()
                return StoreIndex(
                    index, try await index.usage().chunks == 0 ? .new : .whole, complete: {}, close: { _ in })
            } keepIndexes: { _ in
            } sharesDisk: { _ in
                false
            }
            var site = StoreSite(address)
            site.lockSeconds = Int64(lockDays) * 86_400
            let context = try await home.node().owner().context
            keeper = StoreKeeper(context, ports: ports, isDaemon: false, mayWrite: true) { _ in }
            try await keeper?.configure([OwnStore("cloud", id: id, at: site)])
            let look = Task { await context.stores.lookAgain.value() }
            if waits { await look.value }
        }

        func close() async { await keeper?.close() }

        /// What the schedule does each minute.
        func tend(minutes: Int = 1) async throws {
            let owner = try await home.node().owner()
            for _ in 0..<minutes {
                try await chores.extendLocks(for: owner)
                try await chores.runDaily(for: owner) { _ in }
                home.time.live(.seconds(60))
            }
        }

        func status() async throws -> StoreStatus { try #require(try await home.node().owner().storeStatuses()?.first) }

        func text() async throws -> String {
            [try await status()].table(TimeText(now: home.time.now.milliseconds, isUTC: true))
        }

        func finding(_ name: Finding.Name) async throws -> Finding? {
            try await home.findings().first { $0.name == name }
        }
    }

    private func withBucket(lockDays: Int, _ body: (Home, Bucket) async throws -> Void) async throws {
        try await Home.with(holders: 0) { home in
            home.settings.isAlone = true
            let bucket = try await Bucket(home)
            try await bucket.open(lockDays: lockDays)
            try await home.backUp()
            try await bucket.tend()
            try await body(home, bucket)
            await bucket.close()
        }
    }

    @Test func aBucketOnSiteIsNamedWhereStatusAsksForOneOffSite() async throws {
        try await withBucket(lockDays: 0) { _, bucket in
            let hint = try #require(try await bucket.finding(.siteOnly)?.hint)
            #expect(hint.hasPrefix("store cloud counts as on site"))
            #expect(hint.contains("`quloud stores edit cloud --off-site`"))
        }
    }

    @Test func anAuditThatEndsWhileAStoreIsBeingOpenedSaysWhyItFailed() async throws {
        try await withBucket(lockDays: 0) { home, bucket in
            bucket.opening.set { [time = home.time] in
                try await time.sleep(for: .seconds(5))
                throw BlobStoreError(.failed, "could not connect")
            }
            try await bucket.open(lockDays: 0, waits: false)
            try await home.time.sleep(for: .seconds(1))
            let report = try await AuditRequest().run(in: home.node()) { _ in }
            #expect(report.stores?.first?.problem?.contains("could not connect") == true)
        }
    }

    @Test func aLongerLockIsClaimedOnlyOnceAllObjectsHaveIt() async throws {
        try await withBucket(lockDays: 7) { _, bucket in
            #expect(try await bucket.text().contains("locked for at least 7 d"))
            try await bucket.open(lockDays: 90)
            #expect(try await bucket.text().contains("locked only until"))
            #expect(try await bucket.finding(.bucketUnlocked)?.severity == .note)
            try await bucket.tend(minutes: 5)
            #expect(try await bucket.text().contains("locked for at least 90 d") && bucket.passes.value == 2)
            #expect(try await bucket.finding(.bucketUnlocked) == nil)
        }
    }

    @Test(arguments: [0, 7]) func objectsFromATimeWithAShorterLockAreNotOverlooked(days: Int) async throws {
        try await withBucket(lockDays: 90) { _, bucket in
            try await bucket.open(lockDays: days)
            try await bucket.open(lockDays: 90)
            #expect(try await !bucket.text().contains("at least 90 d"))
            #expect(try await bucket.status().survivesBreakIn == (days > 0))
            try await bucket.tend()
            #expect(try await bucket.text().contains("locked for at least 90 d"))
        }
    }

    @Test func locksThatCannotBeExtendedAreReportedAndHoldUpNoListing() async throws {
        try await withBucket(lockDays: 1) { home, bucket in
            bucket.refusesLocks.set(true)
            home.time.live(Home.day * 3)
            let before = home.time.now.milliseconds
            try await bucket.tend(minutes: 120)
            #expect(bucket.passes.value == 1 + 6)
            #expect(try await bucket.status().listedAt ?? 0 >= before)
            #expect(try await bucket.finding(.bucketUnlocked)?.text.contains("locking is denied") == true)
            #expect(try await home.perform(IfLostRequest(IfLostRequest.breakIn)).shortfall != nil)

            bucket.refusesLocks.set(false)
            try await bucket.tend(minutes: 10)
            #expect(try await bucket.status().survivesBreakIn)
            #expect(try await bucket.finding(.bucketUnlocked) == nil)
        }
    }

    @Test func aBucketWithoutObjectLockIsNotSentLocks() async throws {
        try await withBucket(lockDays: 0) { _, bucket in
            bucket.place.change { $0.traits.isLockProven = false }
            bucket.home.time.live(Home.day)
            try await bucket.tend()
            try await bucket.open(lockDays: 30)
            try await bucket.tend()
            #expect(try await bucket.finding(.bucketUnlocked)?.severity == .attention && bucket.passes.value == 0)
        }
    }

    @Test func aRefusedDeletionStaysReportedUntilThePackIsGone() async throws {
        try await withBucket(lockDays: 0) { home, bucket in
            home.tree.write("/home/film", testBytes(2_000_000))
            try await home.backUp()
            home.tree.write("/home/film", testBytes(2_000_000, seed: 2))
            try await home.backUp()
            try await home.perform(PruneRequest())
            bucket.place.blobs.setRefusesDeletion(true)
            bucket.place.change { $0.traits.expiresObjects = true }
            home.time.live(Home.day * 40)
            _ = try await home.node().owner().release(isRoutine: true)
            home.time.live(Home.day * 8)
            try await bucket.tend(minutes: 20)
            #expect(try await bucket.finding(.bucketRules)?.severity == .attention)
            try await bucket.open(lockDays: 0)
            let finding = try #require(try await bucket.finding(.ownStoreFailed))
            #expect(finding.severity == .attention && finding.text.contains("deleting is denied"))

            let used = bucket.place.blobs.usedBytes
            bucket.place.blobs.setRefusesDeletion(false)
            try await bucket.tend()
            #expect(try await bucket.finding(.ownStoreFailed) == nil && bucket.place.blobs.usedBytes < used)
        }
    }

    @Test func archivedObjectsAreFoundWithoutADownload() async throws {
        try await withBucket(lockDays: 0) { home, bucket in
            bucket.place.blobs.setArchived(try await bucket.place.blobs.packs(after: nil, limit: .max))
            home.time.live(Home.day)
            try await bucket.tend(minutes: 20)
            #expect(try await home.alarms().contains { $0.name == .ownStoreFailed && $0.text.contains("archived") })
        }
    }

    @Test func archivedObjectsAreNotCalledDamaged() async throws {
        try await withBucket(lockDays: 0) { home, bucket in
            let old = try await bucket.place.blobs.packs(after: nil, limit: .max)
            home.tree.write("/home/film", testBytes(2_000_000))
            try await home.backUp()
            bucket.place.blobs.setArchived(old)
            _ = try? await home.perform(AuditRequest(node: "cloud"))
            _ = try? await home.perform(HealRequest())
            #expect(try await bucket.finding(.ownStoreDamaged) == nil)
        }
    }

    @Test func aBucketThatIsArchivedAsAWholeIsNeitherFullNorABadDisk() async throws {
        try await withBucket(lockDays: 0) { home, bucket in
            let pack = try #require(try await bucket.place.blobs.packs(after: nil, limit: 1).first)
            let context = try await home.node().owner().context
            let store = try #require(context.stores[bucket.id])
            let watch = try #require(store.holder).context.watch
            watch.isArchived(pack, "HTTP 403", at: home.time.now)
            watch.cannotRead("HTTP 403")
            let refusal = try await DestinationsFull([bucket.id], in: context)
            #expect(context.noteFailedWrite(refusal, at: store.store) is StoreWriteFailure)
            let status = try await bucket.status()
            #expect(!status.isFull && status.problem?.contains("archived") == true)
        }
    }

    @Test func replicasThatAnAuditCouldNotReadAreReportedWithTheKnownCause() async throws {
        try await withBucket(lockDays: 0) { home, bucket in
            var status = try await bucket.status()
            var failures = status.failing ?? []
            failures.note(.sample, problem: "the object is archived", at: home.time.now)
            (status.suspectChunks, status.failing) = (3, failures)
            let findings = status.findings(TimeText(now: home.time.now.milliseconds, isUTC: true), hasBackups: true)
            let unread = try #require(findings.first { $0.name == .ownStoreDamaged })
            #expect(unread.text.contains("archived") && !unread.hint.contains("disk"))
        }
    }

    @Test func makingRoomSaysWhatArchivedObjectsKeep() async throws {
        try await withBucket(lockDays: 0) { home, bucket in
            let all = try await bucket.index.holdings(after: nil, limit: 1000)
            let packs = Dictionary(grouping: all, by: \.place.pack)
            let shared = try #require(packs.values.first { $0.count > 1 })
            try await bucket.index.remove([shared[0]])
            bucket.place.blobs.setArchived([shared[0].place.pack])
            let owner = try await home.node().owner()
            let store = try #require(owner.context.stores[bucket.id])
            let failure = await #expect(throws: Failure.self) {
                try await owner.freeSpaceOnRequest(in: store, sparesSnapshot: false) { _ in }
            }
            #expect(failure?.kind == .partly && failure?.message.contains("archived") == true)
        }
    }

    @Test(arguments: ["audit", "drill", "restore"]) func damageIsReportedWhateverMeetsIt(work: String) async throws {
        try await withBucket(lockDays: 0) { home, bucket in
            #expect(try await bucket.finding(.ownStoreDamaged) == nil)
            let dump = try #require(TreePath(Array("home/db.gz".utf8)))
            let entry = try await home.node().owner().browser.entry(at: dump, in: home.catalog.snapshots()[0])
            let chunk: ChunkID? = entry?.record.segments[0].chunk.id
            for holding in try await bucket.index.holdings(after: nil, limit: 1000) where holding.chunk == chunk {
                bucket.place.blobs.tamper(with: holding.key) { $0[$0.count - 1] ^= 1 }
            }
            switch work {
            case "audit": try await home.perform(AuditRequest(node: "cloud"))
            case "drill": try await home.perform(DrillRequest(files: 1000))
            default: _ = try? await home.restored()
            }
            try await home.perform(HealRequest())
            let status = try await bucket.status()
            #expect(status.lackingChunks == 0 && status.record?.failures == 1)
            #expect(try await bucket.text().contains("1 lost or damaged"))
            try await home.perform(AuditRequest())
            #expect(try await bucket.finding(.ownStoreDamaged)?.severity == .attention, "a listing reads nothing")
            try await home.perform(AuditRequest(node: "cloud"))
            #expect(try await bucket.finding(.ownStoreDamaged)?.severity == .note)
            home.time.pass(Home.day * 31)
            #expect(try await bucket.finding(.ownStoreDamaged) == nil)
        }
    }

    @Test func aReplicaThatCannotBeReadIsNamedAndIsAnAlarm() async throws {
        try await withBucket(lockDays: 0) { home, bucket in
            let holding = try #require(try await bucket.index.holdings(after: nil, limit: 1).first)
            bucket.place.blobs.failToRead(holding.key)
            let report = try await home.perform(AuditRequest(node: "cloud"))
            #expect(report.text.contains("could not read 1 chunk") && report.postponed?.map(\.name) == ["cloud"])
            #expect(try await bucket.finding(.ownStoreDamaged)?.severity == .attention)
        }
    }

    @Test func aListingThatFailsInAnAuditIsAnAlarmUntilOneSucceeds() async throws {
        try await withBucket(lockDays: 0) { home, bucket in
            bucket.place.blobs.setAbsent(true)
            let report = try await home.perform(AuditRequest())
            #expect(report.loss?.message.contains("store cloud") == true && report.listedStores == [])
            #expect(try await bucket.finding(.ownStoreFailed)?.severity == .attention)
            bucket.place.blobs.setAbsent(false)
            await (try home.node().owner()).context.stores.lookAgain.value()
            try await bucket.tend()
            #expect(try await bucket.finding(.ownStoreFailed) == nil)
        }
    }

    @Test func anAuditThatEndsWithAnErrorIsAnAlarmUntilOneFinishes() async throws {
        try await withBucket(lockDays: 0) { home, bucket in
            let (owner, failure) = (try await home.node().owner(), Failure(.failed, "input/output error"))
            await #expect(throws: CancellationError.self) {
                try await owner.checking(.audit) { throw CancellationError() }
            }
            #expect(try await bucket.finding(.auditFailed) == nil)
            await #expect(throws: failure) { try await owner.checking(.audit) { throw failure } }
            try await bucket.open(lockDays: 0)
            #expect(try await home.alarms().contains { $0.name == .auditFailed && $0.text.contains("input/output") })
            try await home.perform(AuditRequest())
            #expect(try await bucket.finding(.auditFailed) == nil)
        }
    }

    @Test func anEmptiedBucketCountsForNothingEvenOnceItIsStartedAgain() async throws {
        try await withBucket(lockDays: 7) { home, bucket in
            let stores = try await home.node().owner().context.stores
            bucket.place.blobs.empty()
            bucket.place.change { $0.id = nil }
            await stores.lookAgain.value()
            #expect(try await bucket.status().destination?.state == .emptied)
            #expect(try await bucket.finding(.notRestorable) != nil)

            bucket.place.change { $0.id = bucket.id }
            await stores.lookAgain.value()
            let status = try await bucket.status()
            #expect(status.destination?.state == .ready && status.chunks == 0)
        }
    }

    @Test func aRestoreThatFailedBesideTheDaemonHasItCheckItsStores() async throws {
        try await withBucket(lockDays: 0) { home, bucket in
            let (node, faults) = (try await home.node(), RetrievalFaults())
            bucket.place.change { $0.id = nil }
            faults.noteFailure()
            for request in RetrievalFaultsRequest.requests(for: faults) { _ = try await request.run(in: node) { _ in } }
            #expect(try node.owner().context.destinations[bucket.id].state == .emptied)
        }
    }

    @Test func aBucketThatWasMovedWithoutItsPacksCountsForNothing() async throws {
        try await withBucket(lockDays: 7) { _, bucket in
            #expect(try await bucket.status().chunks > 0)
            bucket.place.blobs.empty()
            try await bucket.open(lockDays: 7, at: "s3://elsewhere/nas")
            #expect(try await bucket.status().chunks == 0)
        }
    }

    @Test func aBucketThatMissesManyPacksIsListedBeforeItIsUsedAgain() async throws {
        try await withBucket(lockDays: 7) { home, bucket in
            let context = try await home.node().owner().context
            let watch = try #require(context.stores[bucket.id]?.holder).context.watch
            bucket.place.blobs.empty()
            for _ in 0..<GoneRule.doubtFrom { _ = watch.isGone(PackID(context.entropy.bytes32())) }
            await context.stores.lookAgain.value()
            #expect(try await bucket.status().chunks == 0)
        }
    }

    @Test func aRecordOfRelease04ClaimsNoLock() throws {
        var record = StoreRecord(addedAt: Timestamp(seconds: 1))
        (record.lockedAt, record.lockedUntil) = (Timestamp(seconds: 2), Timestamp(seconds: 3))
        record.volume = DiskVolume(label: "red", uuid: "0B1E-77A0")
        var writer = WireWriter()
        record.write(to: &writer)
        var whole = WireReader(writer.bytes)
        #expect(try StoreRecord(from: &whole) == record)
        var reader = WireReader(Array(writer.bytes.prefix(118)))
        let old = try StoreRecord(from: &reader)
        #expect(old.lockedAt == record.lockedAt && old.lockedUntil == nil && old.traits.unknown == [.lifecycle])
        #expect(old.fileSystem == nil && old.emptiedAt == nil)
    }
}
