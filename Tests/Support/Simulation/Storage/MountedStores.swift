import QuloudCore
import QuloudTestKit

/// A holder's index as one opening of it shows it.
struct MountedIndex: ChunkIndex, HeadStore {
    let mount: Mount
    let inner: InMemoryChunkIndex

    var takesChanges: Bool { get async { !mount.isDegraded(.index) } }
    func use(_ keys: NodeKeys) {}

    func commit(_ holdings: [Holding], _ changes: [PackChange]) async throws(ChunkIndexError) {
        let inner = inner
        try await mount.changeIndex { try? await inner.commit(holdings, changes) }
    }
    func remove(_ holdings: [Holding]) async throws(ChunkIndexError) {
        let inner = inner
        try await mount.changeIndex { try? await inner.remove(holdings) }
    }
    func holdings(of chunks: [ChunkID]) async throws(ChunkIndexError) -> [ChunkID: [Holding]] {
        try await mount.lookAtIndex()
        return try await inner.holdings(of: chunks)
    }
    func hasGroup(_ tag: [UInt8], otherThan chunk: ChunkID) async throws(ChunkIndexError) -> Bool {
        try await mount.lookAtIndex()
        return try await inner.hasGroup(tag, otherThan: chunk)
    }
    func usageByMember() async throws(ChunkIndexError) -> [[UInt8]: MemberUsage] {
        try await mount.lookAtIndex()
        return try await inner.usageByMember()
    }
    func usage() async throws(ChunkIndexError) -> HolderUsage {
        try await mount.lookAtIndex()
        return try await inner.usage()
    }
    func discarded(before moment: Timestamp, limit: Int) async throws(ChunkIndexError) -> [Holding] {
        try await mount.lookAtIndex()
        return try await inner.discarded(before: moment, limit: limit)
    }
    func trashed(beyond moment: Timestamp, limit: Int) async throws(ChunkIndexError) -> [Holding] {
        try await mount.lookAtIndex()
        return try await inner.trashed(beyond: moment, limit: limit)
    }
    func lastLeases(before moment: Timestamp) async throws(ChunkIndexError) -> [Holding] {
        try await mount.lookAtIndex()
        return try await inner.lastLeases(before: moment)
    }
    func expired(of member: [UInt8]?, before moment: Timestamp, limit: Int) async throws(ChunkIndexError) -> [Holding] {
        try await mount.lookAtIndex()
        return try await inner.expired(of: member, before: moment, limit: limit)
    }
    func stock(
        of member: [UInt8], after chunk: ChunkID?, before moment: Timestamp, limit: Int
    ) async throws(ChunkIndexError) -> [Holding] {
        try await mount.lookAtIndex()
        return try await inner.stock(of: member, after: chunk, before: moment, limit: limit)
    }
    func stockRecord(of member: [UInt8]) async throws(ChunkIndexError) -> [UInt8]? {
        try await mount.lookAtIndex()
        return try await inner.stockRecord(of: member)
    }
    func keep(stockRecord: [UInt8], of member: [UInt8]) async throws(ChunkIndexError) {
        try await mount.lookAtIndex()
        try await inner.keep(stockRecord: stockRecord, of: member)
    }
    func holdings(in packs: [PackID]) async throws(ChunkIndexError) -> [Holding] {
        try await mount.lookAtIndex()
        return try await inner.holdings(in: packs)
    }

    func packs(_ query: PackQuery, limit: Int) async throws(ChunkIndexError) -> [PackRecord] {
        try await mount.lookAtIndex()
        return try await inner.packs(query, limit: limit)
    }

    func keep(
        _ record: [UInt8], for key: HeadKey, vouchedBy holdings: [Voucher], replacing old: [UInt8]?,
        at moment: Timestamp
    ) async throws(ChunkIndexError) -> Bool {
        try await mount.lookAtIndex()
        guard try await inner.head(for: key) == old else { return false }
        let inner = inner
        try await mount.changeIndex {
            _ = try? await inner.keep(record, for: key, vouchedBy: holdings, replacing: old, at: moment)
        }
        return try await inner.head(for: key) == record
    }
    func earlierHeads(for key: HeadKey) async throws(ChunkIndexError) -> [[UInt8]] {
        try await mount.lookAtIndex()
        return try await inner.earlierHeads(for: key)
    }
    func head(for key: HeadKey) async throws(ChunkIndexError) -> [UInt8]? {
        try await mount.lookAtIndex()
        return try await inner.head(for: key)
    }
}

/// A holder's blobs as one opening of the store shows them.
struct MountedBlobs: BlobStore {
    let mount: Mount
    let inner: InMemoryBlobStore

    private func write(_ parts: [Mount.Change], _ operation: String) async throws(BlobStoreError) {
        guard !mount.isAway else { throw BlobStoreError(.absent, "\(operation): the volume is away") }
        switch await mount.write(parts, to: .blobs) {
        case .done: return
        case .full: throw BlobStoreError(.full, "\(operation): disk full")
        case .degraded: throw BlobStoreError(.degraded, "\(operation): an earlier write failed")
        case .dead, .failed: throw BlobStoreError(.failed, "\(operation): device error")
        }
    }
    private func look(_ operation: String) async throws(BlobStoreError) {
        guard !mount.isAway else { throw BlobStoreError(.absent, "\(operation): the volume is away") }
        guard await mount.read() else { throw BlobStoreError(.failed, "\(operation): device error") }
    }

    var appends: Bool { inner.appends }

    func batch(into pack: PackID, isNew: Bool) -> any BlobBatch {
        CollectedWrites(put: { [inner] (writes) throws(BlobStoreError) in
            try await write(writes.map { one in { try? await inner.put([one], into: pack, isNew: isNew) } }, "store")
        })
    }

    func remove(_ packs: [PackID]) async throws(BlobStoreError) {
        let inner = inner
        try await write(packs.map { pack in { try? await inner.remove([pack]) } }, "remove")
    }

    func punch(_ holes: [Range<Int64>], in pack: PackID) async throws(BlobStoreError) -> Bool {
        let inner = inner
        try await write(holes.map { hole in { _ = try? await inner.punch([hole], in: pack) } }, "punch")
        return true
    }

    func quarantine(_ pack: PackID) async throws(BlobStoreError) {
        let inner = inner
        try await write([{ try? await inner.quarantine(pack) }], "quarantine")
    }

    func read(_ count: Int, at place: BlobPlace) async throws(BlobStoreError) -> [UInt8]? {
        try await look("read")
        return try await inner.read(count, at: place)
    }

    func size(of pack: PackID) async throws(BlobStoreError) -> Int64? {
        try await look("read")
        return try await inner.size(of: pack)
    }

    func room() async throws(BlobStoreError) -> DiskRoom {
        guard !mount.isDegraded(.blobs) else { throw BlobStoreError(.degraded, "an earlier write failed") }
        try await look("look for room")
        return try await inner.room()
    }
    func listing(after pack: PackID?, limit: Int) async throws(BlobStoreError) -> [ListedPack] {
        try await look("list")
        return try await inner.listing(after: pack, limit: limit)
    }

    func packs(after name: PackID?, limit: Int) async throws(BlobStoreError) -> [PackID] {
        try await look("list")
        return try await inner.packs(after: name, limit: limit)
    }
}

extension Mount {
    func changeIndex(_ change: @escaping Change) async throws(ChunkIndexError) {
        switch await write([change], to: .index) {
        case .done: return
        case .full: throw .full("disk full")
        case .degraded: throw .failed("an earlier write failed")
        case .dead, .failed: throw .failed("device error")
        }
    }

    func lookAtIndex() async throws(ChunkIndexError) {
        guard await read() else { throw .failed("device error") }
    }
}
