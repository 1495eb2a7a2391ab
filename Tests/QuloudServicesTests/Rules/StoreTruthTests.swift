import QuloudCore
import QuloudCrypto
import QuloudPresentation
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudHolder
@testable import QuloudOwner
@testable import QuloudServices

/// What the node says of a disk that is damaged, blocked, read-only or full is true, and leads somewhere.
@Suite(.virtualTime) struct StoreTruthTests {
    private struct Disk {
        let home: Home
        let place: InMemoryStorePlace
        let index: InMemoryChunkIndex
        let id: NodeID
        let owner: OwnerService

        var time: TimeText { TimeText(now: home.time.now.milliseconds, isUTC: true) }

        @discardableResult
        func backUp(_ folder: String, _ count: Int, seed: UInt64) async throws -> SnapshotID {
            home.tree.write("\(folder)/file", testBytes(count, seed: seed))
            return try await owner.backup(BackupTask([Array(folder.utf8)])) { _ in }.snapshot.id
        }

        func look() async { await owner.context.stores.lookAgain.value() }

        func status() async throws -> StoreStatus { try #require(try await owner.storeStatuses()?.first) }

        func damage() async throws -> Finding.Severity? {
            try await home.findings().first { $0.name == .ownStoreDamaged }?.severity
        }

        func fill() async throws {
            let batch = place.blobs.batch(into: PackID(Bytes32()), isNew: true)
            let free = try await place.blobs.room().freeBytes
            try await batch.write([UInt8](repeating: 0, count: Int(free))[...], at: 0)
            try await batch.commit()
        }
    }

    /// It has space for 4 MB.
    private func withDisk(holders: Int = 0, _ body: (Disk) async throws -> Void) async throws {
        try await Home.with(holders: holders) { home in
            (home.settings.isAlone, home.sets) = (holders == 0, [])
            let place = InMemoryStorePlace(totalBytes: OwnStore.reserve(sharesDisk: false) + 4_000_000)
            let secret = SecretBytes(copying: testBytes(NodeKeys.secretCount))
            let store = OwnStore("usb", id: try NodeKeys(secret: secret).id, at: StoreSite("/mnt/usb"))
            let owner = try await home.node().owner()
            let key = try StoreKeyFile(.init(secret: secret, name: "usb"), for: owner.context.keys)
            let marker = Array("quloud blobs 2\nstore \(store.id)\n".utf8)
            place.change { ($0.id, $0.files) = (store.id, [StoreKeyFile.name: key.bytes, "format": marker]) }
            let index = InMemoryChunkIndex()
            let ports = StorePorts { _ in
                place.medium()
            } openIndex: { _ in
                StoreIndex(index, try await index.usage().chunks == 0 ? .new : .whole, complete: {}, close: { _ in })
            } keepIndexes: { _ in
            } sharesDisk: { _ in
                false
            }
            let keeper = StoreKeeper(owner.context, ports: ports, isDaemon: false, mayWrite: true) { _ in }
            try await keeper.configure([store])
            await owner.context.stores.lookAgain.value()
            try await body(Disk(home: home, place: place, index: index, id: store.id, owner: owner))
            await keeper.close()
        }
    }

    @Test(arguments: [0, 0.5]) func aListingFindsAPackThatWasCutShort(shareLeft: Double) async throws {
        try await withDisk { disk in
            try await disk.backUp("/letters", 1_000_000, seed: 1)
            let known = try #require(disk.owner.context.stores[disk.id])
            _ = try await disk.owner.list(known)
            #expect(try await disk.damage() == nil)

            let before = try await disk.index.usage().chunks
            let blobs = disk.place.blobs
            let pack = try #require(try await blobs.listing(after: nil, limit: 99).max { $0.size ?? 0 < $1.size ?? 0 })
            let size = Int64(Double(pack.size ?? 0) * shareLeft)
            let held = try await disk.index.holdings(in: [pack.pack])
            let cutOff = held.count { $0.place.offset + Int64($0.storedSize) > size }
            blobs.cut(pack.pack, to: size)
            _ = try await disk.owner.list(known)
            #expect(try await disk.index.usage().chunks == before - cutOff)
            #expect(try await disk.status().lackingChunks > 0)
            #expect(try await disk.damage() != nil)
        }
    }

    @Test func anUnreadableReplicaIsWrittenAgainAndCountsAsDamage() async throws {
        try await withDisk { disk in
            try await disk.backUp("/letters", 100_000, seed: 1)
            let holdings = try await disk.index.holdings(after: nil, limit: 100)
            let largest = try #require(holdings.max { $0.size < $1.size })
            disk.place.blobs.failToRead(at: largest.place)
            #expect(try await disk.home.perform(AuditRequest(node: "usb")).undecided == 1)
            try await disk.home.perform(HealRequest())
            let status = try await disk.status()
            #expect(status.problem == nil && status.lackingChunks == 0 && status.record?.failures == 1)
            #expect(try await disk.damage() == .attention)
            #expect(try await disk.home.perform(AuditRequest(node: "usb")).undecided == 0)
            #expect(try await disk.damage() == .note)
        }
    }

    @Test(arguments: ["format", "format.copy", "key", "key.copy", "heads/"], [false, true])
    func aDamagedSmallFileIsMendedAndCountsAsDamage(name: String, isLost: Bool) async throws {
        try await withDisk { disk in
            try await disk.backUp("/letters", 100_000, seed: 1)
            try await disk.backUp("/letters", 100_000, seed: 2)
            #expect(try await disk.damage() == nil)
            let names = disk.place.content.files.keys.filter { name == "heads/" ? $0.hasPrefix(name) : $0 == name }
            try #require(!names.isEmpty)
            let rot = [UInt8](repeating: 0xff, count: 16)
            disk.place.change { content in
                for name in names {
                    if isLost {
                        content.files[name] = nil
                    } else {
                        content.files[name]?.replaceSubrange(24..<40, with: rot)
                    }
                }
            }
            try await disk.home.perform(AuditRequest(node: "usb"))
            try await disk.owner.catchUpStores { _ in }
            // Older versions wrote no copies, and an old clone lacks heads.
            let isDamage = !isLost || ["format", "key"].contains(name)
            #expect(try await disk.damage() == (isDamage ? .attention : nil))
            #expect(try await disk.status().isCurrent)

            try await disk.home.perform(AuditRequest(node: "usb"))
            #expect(try await disk.damage() == (isDamage ? .note : nil))
            #expect(try await disk.status().record?.failures == (isDamage ? names.count : 0))
            let files = disk.place.content.files
            #expect(files.keys.contains { name == "heads/" ? $0.hasPrefix(name) : $0 == name })
            #expect(!files.values.contains { Array($0.dropFirst(24).prefix(16)) == rot })
        }
    }

    @Test func aStoreIsNotUpToDateBeforeTheFirstSnapshot() async throws {
        try await withDisk { disk in
            let status = try await disk.status()
            for text in [[status].table(disk.time), status.ejection(disk.time)] {
                #expect(text.contains("no snapshot yet") && !text.contains("up to date"), "\(text)")
            }
        }
    }

    @Test func aHeadThatTheCatalogLacksIsAnAlarmOnAttach() async throws {
        try await withDisk { (disk) async throws in
            let keys = disk.owner.context.keys
            let record = CatalogHead(
                key: keys.headKey, sequence: 3, previous: Bytes32(), issued: disk.home.time.now, sealedContent: [1]
            ).signed(by: keys.head)
            let heads = StoreHeads(on: disk.place.medium())
            let now = disk.home.time.now
            try #require(try await heads.keep(record, for: keys.headKey, vouchedBy: [], replacing: nil, at: now))
            disk.place.setPlugged(true)
            await disk.look()
            let finding = try #require(try await disk.home.findings().first { $0.name == .historyOld })
            #expect(finding.severity == .attention && finding.hint.contains("quloud fix catalog"))
            let status = try await disk.status()
            #expect(!status.isCurrent && [status].table(disk.time).contains("catalog lacks"))
        }
    }

    @Test func statusSaysWhyAStoreOnTheSameDiskDoesNotCount() async throws {
        try await withDisk { (disk) async throws in
            try await disk.backUp("/letters", 1000, seed: 1)
            for sharesDisk in [false, true] {
                try await disk.owner.context.note(about: disk.id) { $0.sharesDisk = sharesDisk }
                let text = try await disk.home.perform(StatusRequest()).examined(disk.time).text(disk.time)
                #expect(text.contains("from the phrase is NO for") == sharesDisk, "\(text)")
            }
        }
    }

    @Test func aLookDoesNotEndTheWaitForABlockedCall() async throws {
        try await withDisk { disk in
            let medium = try #require(disk.owner.context.stores[disk.id]?.holder).medium
            medium.delay.set(BlobStoreError(.absent, "/mnt/usb is slow to respond", cause: .busy))
            await disk.look()
            let since = try await disk.status().destination?.since
            for _ in 0..<25 {
                try await disk.home.time.sleep(for: .seconds(2))
                await disk.look()
                let destination = try await disk.status().destination
                try #require(destination?.state == .busy && destination?.since == since)
            }
            medium.delay.set(nil)
            try await disk.home.time.sleep(for: .seconds(1))
            #expect(try await disk.status().destination?.state == .ready)
        }
    }

    @Test func aReadOnlyMountIsCalledSoAndIsToBeRemounted() async throws {
        try await withDisk { disk in
            disk.place.change { $0.isReadOnly = true }
            await disk.look()
            let status = try await disk.status()
            #expect([status].table(disk.time).contains("READ-ONLY"))
            let hint = try #require(status.hint)
            #expect(hint.contains("remount,rw") && !hint.contains("/home") && !hint.contains("exFAT"))
        }
    }

    @Test(arguments: [false, true]) func makingRoomIsOfferedAtOnceAndItsDryRunIsTrue(isPruned: Bool) async throws {
        try await withDisk(holders: 1) { disk in
            let old = try await disk.backUp("/films", 3_000_000, seed: 1)
            disk.place.setPlugged(false)
            await disk.look()
            try await disk.backUp("/films", 2_500_000, seed: 2)
            try await disk.owner.forget([old]) { _ in }
            if isPruned { _ = try await disk.owner.prune(isDry: false) { _ in } }
            disk.place.setPlugged(true)
            await disk.look()
            try await disk.owner.catchUpStores { _ in }
            #expect(try await disk.status().hint?.contains("`quloud prune --make-room usb`") == true)

            let before = try await disk.index.holdings(after: nil, limit: 1000)
            let dry = try await disk.home.perform(PruneRequest(isDry: true, makesRoomIn: "usb"))
            #expect(dry.text.contains("from store usb at once, including its last whole snapshot"))
            #expect(try await disk.index.holdings(after: nil, limit: 1000) == before)
            try await disk.home.perform(PruneRequest(makesRoomIn: "usb"))
            let left = Set(try await disk.index.holdings(after: nil, limit: 1000).map(\.key))
            let deleted = before.filter { !left.contains($0.key) }.reduce(0) { $0 + Int64($1.storedSize) }
            #expect(deleted > 3_000_000 && abs(deleted - (dry.room?.bytes ?? 0)) < 20_000)
        }
    }

    @Test(arguments: [false, true]) func aForgetSaysWhetherItCanBeUndone(isFull: Bool) async throws {
        try await withDisk { disk in
            let letters = try await disk.backUp("/letters", 100_000, seed: 1)
            let films = try await disk.backUp("/films", 2_000_000, seed: 2)
            try await disk.owner.writeHistory(.annotate([letters]) { $0.tags = ["kept"] }) { _ in }
            if isFull { try await disk.fill() }
            let text = try await disk.home.perform(ForgetRequest(snapshots: [films.description])).text(disk.time)
            #expect(text.contains("gone for good") == isFull && text.contains("undelete") != isFull)
            let undelete = UndeleteRequest(snapshot: films.description)
            guard isFull else {
                #expect(try await disk.home.perform(undelete).missingChunks == 0)
                return
            }
            let failure = await #expect(throws: Failure.self) { try await disk.home.perform(undelete) }
            #expect(failure?.message.hasSuffix("it is gone for good") == true)
            #expect(failure?.hint?.contains("holder") == false)
        }
    }
}
