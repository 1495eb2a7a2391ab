import QuloudCore

/// The packs of an own store as its holder sees them. It keeps a store that is only read unchanged.
struct StoreBlobs: BlobStore {
    let medium: any StoreMedium
    let isDisk: Bool
    let isReadOnly: Bool
    private var base: any BlobStore { medium.blobs }

    var appends: Bool { false }

    func batch(into pack: PackID, isNew: Bool) -> any BlobBatch {
        isReadOnly ? RefusedBatch() : base.batch(into: pack, isNew: isNew)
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

    /// A server is not asked: few have an answer, and some bill the question. Only a refused write shows its cap.
    func room() async throws(BlobStoreError) -> DiskRoom {
        isDisk ? try await base.room() : DiskRoom(freeBytes: 1 << 60, totalBytes: 1 << 60)
    }

    func listing(after pack: PackID?, limit: Int) async throws(BlobStoreError) -> [ListedPack] {
        try await base.listing(after: pack, limit: limit)
    }

    func packs(after pack: PackID?, limit: Int) async throws(BlobStoreError) -> [PackID] {
        try await base.packs(after: pack, limit: limit)
    }

    private struct RefusedBatch: BlobBatch {
        private static let refusal = BlobStoreError(.failed, "the store is open for reading only")

        func write(_ bytes: ArraySlice<UInt8>, at offset: Int64) throws(BlobStoreError) { throw Self.refusal }
        func commit() throws(BlobStoreError) { throw Self.refusal }
    }
}
