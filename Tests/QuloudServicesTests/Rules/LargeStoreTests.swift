import QuloudCore
import QuloudCrypto
import QuloudOwner
import QuloudPresentation
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudServices

/// A node whose only destination is a disk with more chunks than one request may name.
@Suite(.virtualTime) struct LargeStoreTests {
    private final class Disk {
        let home: Home
        let place = InMemoryStorePlace()
        let store: OwnStore
        var index = InMemoryChunkIndex()
        private var keeper: StoreKeeper?

        init(_ home: Home) async throws {
            self.home = home
            let secret = SecretBytes(copying: testBytes(NodeKeys.secretCount))
            store = OwnStore("usb", id: try NodeKeys(secret: secret).id, at: StoreSite("/mnt/usb"))
            let key = try StoreKeyFile(.init(secret: secret, name: "usb"), for: await home.node().owner().context.keys)
            place.change { [store] in ($0.id, $0.files) = (store.id, [StoreKeyFile.name: key.bytes]) }
        }

        /// Starts the node again, with the disk.
        func open(mayWrite: Bool = true) async throws {
            await close()
            home.restart()
            let ports = StorePorts { [place] _ in
                place.medium()
            } openIndex: { [index] _ in
                StoreIndex(index, try await index.usage().chunks == 0 ? .new : .whole, complete: {}, close: { _ in })
            } keepIndexes: { _ in
            } sharesDisk: { _ in
                false
            }
            let context = try await home.node().owner().context
            keeper = StoreKeeper(context, ports: ports, isDaemon: false, mayWrite: mayWrite) { note in
                #expect(note.event != .requestOversized)
            }
            try await keeper?.configure([store])
            await context.stores.lookAgain.value()
        }

        func close() async { await keeper?.close() }

        func dataChunks() async throws -> [CatalogChunk] {
            let all = try await home.catalog.chunks(numberedAfter: 0, limit: 10_000).map(\.id)
            return try await home.catalog.chunks(all).values.filter { $0.purpose == .data }
        }
    }

    /// After `body`, the backup must restore exactly, although its source is gone.
    private func withDisk(_ body: (Home, Disk) async throws -> Void) async throws {
        try await Home.with(holders: 0) { home in
            home.settings.chunkSizes = ChunkSizes(least: 512, average: 1024, most: 2048, bundled: 256)
            (home.settings.isAlone, home.settings.largeFrom) = (true, 2)
            home.tree.write("/home/film", testBytes(400_000))
            let disk = try await Disk(home)
            try await disk.open()
            try await home.backUp()
            try #require(try await disk.dataChunks().count > 256)
            let files = home.tree.files(below: "/")
            home.tree.remove("/home/film")
            try await body(home, disk)
            #expect(try await home.catalog.summary().lacking(at: disk.store.id) == 0)
            #expect(try await home.catalog.summary().chunksWithoutReplica == 0)
            #expect(try await disk.index.usage().trashedChunks == 0)
            #expect(try await home.restored() == files)
            await disk.close()
        }
    }

    @Test func aRecoveryFindsEveryChunk() async throws {
        try await withDisk { home, disk in
            await disk.close()
            home.loseMachine()
            disk.index = InMemoryChunkIndex()
            try await disk.open(mayWrite: false)
            #expect(try await home.perform(RecoverRequest()).missingChunks == 0)
        }
    }

    @Test func statusDoesNotOfferToUnplugDuringABackup() async throws {
        try await withDisk { home, _ in
            let owner = try await home.node().owner()
            let during = try await owner.taking(.backup, { _ in }) { _ in try await owner.storeStatuses() }
            #expect(during?.map(\.mayUnplug) == [false])
            #expect(try await owner.storeStatuses()?.map(\.mayUnplug) == [true])
        }
    }

    @Test func aRepairWritesNothingThatTheDiskHas() async throws {
        try await withDisk { home, disk in
            try await CatalogLoss.replicas.strike(disk.dataChunks().map(\.id), in: home.catalog)
            let report = try await home.perform(HealRequest())
            #expect(report.storeCopies == 0 && report.unrecoverable.isEmpty)
        }
    }

    @Test func anAuditRecordsWhatTheCatalogHasOverlooked() async throws {
        try await withDisk { home, disk in
            try await CatalogLoss.replicas.strike(disk.dataChunks().map(\.id), in: home.catalog)
            home.time.live(Home.day * 2)
            try await home.perform(AuditRequest())
        }
    }

    /// Release 0.4 overlooked the chunks and then released them. The node may have been off for longer than the trash lasts.
    @Test(arguments: [CatalogLoss.replicas, .acceptedReplicas], [0, 9])
    func aStartTakesOverlookedChunksOutOfTheTrash(loss: CatalogLoss, days: Int) async throws {
        try await withDisk { home, disk in
            let chunks = try await disk.dataChunks()
            try await loss.strike(chunks.map(\.id), in: home.catalog)
            _ = try await NodeRequests(home.node().owner().context).release(chunks.map(\.handle), at: disk.store.id)
            try #require(try await disk.index.usage().trashedChunks == chunks.count)
            await disk.close()
            home.time.pass(Home.day * days)
            try await disk.open()
        }
    }
}
