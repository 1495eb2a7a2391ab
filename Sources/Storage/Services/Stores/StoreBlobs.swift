import QuloudCore

/// The packs of an own store as its holder sees them. It keeps a store that is only read unchanged, and remembers why a
/// write failed.
struct StoreBlobs: BlobStore {
    let medium: any StoreMedium
    let isReadOnly: Bool
    /// The last few in a row.
    let failures = Latest<[BlobStoreError]>([])
    private var base: any BlobStore { medium.blobs }

    var appends: Bool { false }

    func batch(into pack: PackID, isNew: Bool) -> any BlobBatch {
        Batch(base: isReadOnly ? nil : base.batch(into: pack, isNew: isNew), failures: failures)
    }

    func read(_ count: Int, at place: BlobPlace) async throws(BlobStoreError) -> [UInt8]? {
        try await base.read(count, at: place)
    }

    func size(of pack: PackID) async throws(BlobStoreError) -> Int64? { try await base.size(of: pack) }

    func punch(_ holes: [Range<Int64>], in pack: PackID) -> Bool { false }

    func remove(_ packs: [PackID]) async throws(BlobStoreError) {
        if !isReadOnly { try await base.remove(packs) }
    }

    func quarantine(_ pack: PackID) async throws(BlobStoreError) {
        if !isReadOnly { try await base.quarantine(pack) }
    }

    /// A bucket is not asked: it has no answer, and bills the question.
    func room() async throws(BlobStoreError) -> DiskRoom {
        medium is any BucketMedium ? DiskRoom(freeBytes: 1 << 60, totalBytes: 1 << 60) : try await base.room()
    }

    func packs(after pack: PackID?, limit: Int) async throws(BlobStoreError) -> [PackID] {
        try await base.packs(after: pack, limit: limit)
    }

    private struct Batch: BlobBatch {
        let base: (any BlobBatch)?
        let failures: Latest<[BlobStoreError]>

        func write(_ bytes: ArraySlice<UInt8>, at offset: Int64) async throws(BlobStoreError) {
            try await noting { (batch) async throws(BlobStoreError) in try await batch.write(bytes, at: offset) }
        }

        func commit() async throws(BlobStoreError) {
            try await noting { (batch) async throws(BlobStoreError) in try await batch.commit() }
            failures.set([])
        }

        private func noting(_ work: (any BlobBatch) async throws(BlobStoreError) -> Void) async throws(BlobStoreError) {
            guard let base else { throw BlobStoreError(.failed, "the store is open for reading only") }
            do { try await work(base) } catch {
                failures.update { $0 = $0.suffix(2) + [error] }
                throw error
            }
        }
    }
}
