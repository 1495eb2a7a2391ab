import QuloudCore

/// A store as a rehearsal sees it. Nothing can be written, and its small files stay as they were first read, because
/// a backup may add a head whose packs the rehearsal's index lacks.
final class RehearsalMedium: StoreMedium {
    private let base: any StoreMedium
    private let isDisk: Bool
    private let files = Latest<[String: [UInt8]]>([:])
    private let folders = Latest<[String: [String]]>([:])
    /// The only packs that a listing shows, in order; nil for all.
    let shown = Latest<[PackID]?>(nil)

    fileprivate static let refusal = BlobStoreError(.failed, "a rehearsal may not change anything", cause: .readOnly)

    init(_ base: any StoreMedium, isDisk: Bool) { (self.base, self.isDisk) = (base, isDisk) }

    var blobs: any BlobStore { Blobs(base: base.blobs, isDisk: isDisk, shown: shown) }
    var delay: Latest<BlobStoreError?> { base.delay }

    func identity() async throws(BlobStoreError) -> NodeID? { try await base.identity() }
    func fileSystemID() async throws(BlobStoreError) -> String? { try await base.fileSystemID() }
    func room() async throws(BlobStoreError) -> DiskRoom? { try await base.room() }
    func rest() -> Bool { base.rest() }
    func close() { base.close() }

    func read(_ name: String) async throws(BlobStoreError) -> [UInt8]? {
        if let known = files.value[name] { return known }
        let bytes = try await base.read(name)
        files.update { $0[name] = bytes }
        return bytes
    }

    func names(in folder: String) async throws(BlobStoreError) -> [String] {
        if let known = folders.value[folder] { return known }
        let names = try await base.names(in: folder)
        folders.update { $0[folder] = names }
        return names
    }

    func writeObstacle() -> String? { StoreHolder.readOnly }
    func requireEmpty() throws(BlobStoreError) { throw Self.refusal }
    func create(_ id: NodeID, keyFile: [UInt8]) throws(BlobStoreError) { throw Self.refusal }
    func write(_ bytes: [UInt8], as name: String) throws(BlobStoreError) { throw Self.refusal }
    func remove(_ name: String) throws(BlobStoreError) { throw Self.refusal }

    private struct Blobs: BlobStore, BlobBatch {
        let base: any BlobStore
        let isDisk: Bool
        let shown: Latest<[PackID]?>

        var appends: Bool { false }

        func read(_ count: Int, at place: BlobPlace) async throws(BlobStoreError) -> [UInt8]? {
            try await base.read(count, at: place)
        }

        func size(of pack: PackID) async throws(BlobStoreError) -> Int64? { try await base.size(of: pack) }

        /// `StoreBlobs` cannot see that this is a bucket, which would bill the question.
        func room() async throws(BlobStoreError) -> DiskRoom {
            isDisk ? try await base.room() : DiskRoom(freeBytes: 1 << 60, totalBytes: 1 << 60)
        }

        func listing(after pack: PackID?, limit: Int) async throws(BlobStoreError) -> [ListedPack] {
            // Its index is made from these packs, so there is no earlier size to compare.
            try await packs(after: pack, limit: limit).map { ListedPack($0, size: nil) }
        }

        func packs(after pack: PackID?, limit: Int) async throws(BlobStoreError) -> [PackID] {
            guard let names = shown.value else { return try await base.packs(after: pack, limit: limit) }
            return Array(names.drop { name in pack.map { name <= $0 } ?? false }.prefix(limit))
        }

        func batch(into pack: PackID, isNew: Bool) -> any BlobBatch { self }
        func write(_ bytes: ArraySlice<UInt8>, at offset: Int64) throws(BlobStoreError) { throw refusal }
        func commit() throws(BlobStoreError) { throw refusal }
        func punch(_ holes: [Range<Int64>], in pack: PackID) -> Bool { false }
        func remove(_ packs: [PackID]) throws(BlobStoreError) { throw refusal }
        func quarantine(_ pack: PackID) throws(BlobStoreError) { throw refusal }
    }
}
