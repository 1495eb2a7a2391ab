import QuloudCore
import QuloudSystem
import Synchronization

/// The packs on a removable disk. Its directories are open only while they are used, so that it can be unmounted.
final class RestingBlobStore: BlobStore {
    private struct State {
        var layout: DiskMedium.Layout?
        var open: FileBlobStore?
        /// The directories are all there, and what an earlier process wrote is durable.
        var isComplete = false
        var wasUsed = false
        var isClosed = false
    }

    private let place: String
    private let state = Mutex(State())
    private let threads: DiskThreads

    /// - Parameter threads: one at a time; they open and close the directories.
    init(place: String, threads: DiskThreads) { (self.place, self.threads) = (place, threads) }

    var isClosed: Bool { state.withLock(\.isClosed) }

    func use(_ layout: DiskMedium.Layout) { state.withLock { $0.layout = layout } }

    /// Calls that are under way keep their store open until they end.
    func rest() -> Bool {
        state.withLock { state in
            // A store that has failed remembers that.
            if !state.wasUsed, (try? state.open?.refuseIfDegraded()) != nil { state.open = nil }
            state.wasUsed = false
            return state.open == nil
        }
    }

    func close() { state.withLock { ($0.open, $0.isClosed) = (nil, true) } }

    var appends: Bool { false }

    func batch(into pack: PackID, isNew: Bool) -> any BlobBatch { Batch(self, pack) }

    func read(_ count: Int, at place: BlobPlace) async throws(BlobStoreError) -> [UInt8]? {
        try await store().read(count, at: place)
    }

    func size(of pack: PackID) async throws(BlobStoreError) -> Int64? { try await store().size(of: pack) }

    func punch(_ holes: [Range<Int64>], in pack: PackID) -> Bool { false }

    func remove(_ packs: [PackID]) async throws(BlobStoreError) { try await store(toWrite: true).remove(packs) }

    func quarantine(_ pack: PackID) async throws(BlobStoreError) { try await store(toWrite: true).quarantine(pack) }

    func room() async throws(BlobStoreError) -> DiskRoom { try await store().room() }

    func listing(after pack: PackID?, limit: Int) async throws(BlobStoreError) -> [ListedPack] {
        try await store().listing(after: pack, limit: limit)
    }

    func packs(after pack: PackID?, limit: Int) async throws(BlobStoreError) -> [PackID] {
        try await store().packs(after: pack, limit: limit)
    }

    private func current(toWrite: Bool) -> FileBlobStore? {
        state.withLock { state in
            state.wasUsed = true
            return !toWrite || state.isComplete ? state.open : nil
        }
    }

    private func store(toWrite: Bool = false) async throws(BlobStoreError) -> FileBlobStore {
        if let open = current(toWrite: toWrite) { return open }
        return try await (toWrite ? threads.forWrites : threads).run { [self] () throws(BlobStoreError) in
            if let open = current(toWrite: toWrite) { return open }
            let known = state.withLock { $0 }
            let absent = BlobStoreError(.absent, "the store is no longer in \(place)")
            guard let layout = known.layout, !known.isClosed else { throw absent }
            do {
                func opened(completing: Bool) throws -> FileBlobStore {
                    try FileBlobStore(
                        Array(layout.packs.utf8), expecting: layout.marker, completing: completing, threads: threads)
                }
                var open = try opened(completing: toWrite && !known.isComplete)
                // Directories may have been deleted during the rest.
                if toWrite, !open.layout.isComplete { open = try opened(completing: true) }
                let isComplete = toWrite || known.isComplete && open.layout.isComplete
                state.withLock { if !$0.isClosed { ($0.open, $0.isComplete) = (open, isComplete) } }
                return open
            } catch let refusal as StoreRefusal {
                throw refusal.reason == .readOnly
                    ? BlobStoreError(.degraded, "\(place) is read-only", cause: .readOnly) : absent
            } catch {
                throw error as? BlobStoreError ?? absent
            }
        }
    }

    private final class Batch: BlobBatch {
        private let blobs: RestingBlobStore
        private let pack: PackID
        private let base = Mutex<(any BlobBatch)?>(nil)

        init(_ blobs: RestingBlobStore, _ pack: PackID) { (self.blobs, self.pack) = (blobs, pack) }

        func write(_ bytes: ArraySlice<UInt8>, at offset: Int64) async throws(BlobStoreError) {
            let store = try await blobs.store(toWrite: true)
            let batch = base.withLock { base in
                let batch = base ?? store.batch(into: pack, isNew: true)
                base = batch
                return batch
            }
            try await batch.write(bytes, at: offset)
        }

        func commit() async throws(BlobStoreError) { try await base.withLock { $0 }?.commit() }
    }
}
