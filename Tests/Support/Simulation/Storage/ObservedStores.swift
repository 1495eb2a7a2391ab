import QuloudCore
import QuloudTestKit
import Synchronization

/// Who uses a holder's stores, and who looks on: what is confirmed is durable from then on.
struct Onlooker: Sendable {
    let node: NodeID
    let oracle: Oracle
    /// False once the process that uses them is dead: what it was told does not count any more.
    let isAlive: @Sendable () -> Bool
}

struct ObservedIndex: ChunkIndex, HeadStore {
    let inner: HolderStores
    let onlooker: Onlooker
    private var node: NodeID { onlooker.node }
    private var oracle: Oracle { onlooker.oracle }
    private func isAlive() -> Bool { onlooker.isAlive() }

    init(_ inner: HolderStores, _ onlooker: Onlooker) {
        self.inner = inner
        self.onlooker = onlooker
    }

    func use(_ keys: NodeKeys) { inner.index.use(keys) }

    func commit(_ holdings: [Holding], _ changes: [PackChange]) async throws(ChunkIndexError) {
        if isAlive() { oracle.willCommit(holdings, at: node) }
        try await inner.index.commit(holdings, changes)
        if isAlive() { oracle.committed(holdings, at: node) }
    }
    func remove(_ holdings: [Holding]) async throws(ChunkIndexError) {
        if isAlive() { oracle.removesRows(holdings.map(\.key), at: node) }
        try await inner.index.remove(holdings)
    }
    func keep(
        _ record: [UInt8], for key: HeadKey, vouchedBy holdings: [Voucher], replacing old: [UInt8]?,
        at moment: Timestamp
    ) async throws(ChunkIndexError) -> Bool {
        if isAlive() { oracle.willKeepHead(record, replacing: old, at: node) }
        return try await inner.heads.keep(record, for: key, vouchedBy: holdings, replacing: old, at: moment)
    }
    func earlierHeads(for key: HeadKey) async throws(ChunkIndexError) -> [[UInt8]] {
        try await inner.heads.earlierHeads(for: key)
    }
    var takesChanges: Bool { get async { await inner.index.takesChanges } }
    func head(for key: HeadKey) async throws(ChunkIndexError) -> [UInt8]? { try await inner.heads.head(for: key) }
    func holdings(of chunks: [ChunkID]) async throws(ChunkIndexError) -> [ChunkID: [Holding]] {
        try await inner.index.holdings(of: chunks)
    }
    func hasGroup(_ tag: [UInt8], otherThan chunk: ChunkID) async throws(ChunkIndexError) -> Bool {
        try await inner.index.hasGroup(tag, otherThan: chunk)
    }
    func usage() async throws(ChunkIndexError) -> HolderUsage { try await inner.index.usage() }
    func usageByMember() async throws(ChunkIndexError) -> [[UInt8]: MemberUsage] {
        try await inner.index.usageByMember()
    }
    func discarded(before moment: Timestamp, limit: Int) async throws(ChunkIndexError) -> [Holding] {
        try await inner.index.discarded(before: moment, limit: limit)
    }
    func trashed(beyond moment: Timestamp, limit: Int) async throws(ChunkIndexError) -> [Holding] {
        try await inner.index.trashed(beyond: moment, limit: limit)
    }
    func lastLeases(before moment: Timestamp) async throws(ChunkIndexError) -> [Holding] {
        try await inner.index.lastLeases(before: moment)
    }
    func expired(of member: [UInt8]?, before moment: Timestamp, limit: Int) async throws(ChunkIndexError) -> [Holding] {
        try await inner.index.expired(of: member, before: moment, limit: limit)
    }
    func stock(
        of member: [UInt8], after chunk: ChunkID?, before moment: Timestamp, limit: Int
    ) async throws(ChunkIndexError) -> [Holding] {
        try await inner.index.stock(of: member, after: chunk, before: moment, limit: limit)
    }
    func stockRecord(of member: [UInt8]) async throws(ChunkIndexError) -> [UInt8]? {
        try await inner.index.stockRecord(of: member)
    }
    func keep(stockRecord: [UInt8], of member: [UInt8]) async throws(ChunkIndexError) {
        try await inner.index.keep(stockRecord: stockRecord, of: member)
    }
    func holdings(in packs: [PackID]) async throws(ChunkIndexError) -> [Holding] {
        try await inner.index.holdings(in: packs)
    }

    func packs(_ query: PackQuery, limit: Int) async throws(ChunkIndexError) -> [PackRecord] {
        try await inner.index.packs(query, limit: limit)
    }
}

struct ObservedBlobs: WrappedStore {
    let wrapped: any BlobStore
    let onlooker: Onlooker

    init(_ wrapped: any BlobStore, _ onlooker: Onlooker) { (self.wrapped, self.onlooker) = (wrapped, onlooker) }

    func batch(into pack: PackID, isNew: Bool) -> any BlobBatch {
        ObservedBatch(inner: wrapped.batch(into: pack, isNew: isNew), onlooker: onlooker)
    }

    func remove(_ packs: [PackID]) async throws(BlobStoreError) {
        for pack in packs { destroys([0..<Int64.max], in: pack) }
        try await wrapped.remove(packs)
    }

    func punch(_ holes: [Range<Int64>], in pack: PackID) async throws(BlobStoreError) -> Bool {
        destroys(holes, in: pack)
        return try await wrapped.punch(holes, in: pack)
    }

    func quarantine(_ pack: PackID) async throws(BlobStoreError) {
        destroys([0..<Int64.max], in: pack)
        try await wrapped.quarantine(pack)
    }

    private func destroys(_ ranges: [Range<Int64>], in pack: PackID) {
        if onlooker.isAlive() { onlooker.oracle.destroys(ranges, in: pack, at: onlooker.node) }
    }

    func read(_ count: Int, at place: BlobPlace) async throws(BlobStoreError) -> [UInt8]? {
        let bytes = try await wrapped.read(count, at: place)
        if let key = bytes.flatMap({ try? StoredBlob.header(of: $0).key }), onlooker.isAlive() {
            onlooker.oracle.reads(key, at: onlooker.node)
        }
        return bytes
    }
}

private final class ObservedBatch: BlobBatch {
    let inner: any BlobBatch
    let onlooker: Onlooker
    private let added = Mutex<[HoldingKey]>([])

    init(inner: any BlobBatch, onlooker: Onlooker) {
        self.inner = inner
        self.onlooker = onlooker
    }

    func write(_ bytes: ArraySlice<UInt8>, at offset: Int64) async throws(BlobStoreError) {
        onlooker.oracle.sees([Array(bytes)], in: "a stored blob")
        try await inner.write(bytes, at: offset)
        if let key = try? StoredBlob.header(of: Array(bytes)).key { added.withLock { $0.append(key) } }
    }

    func commit() async throws(BlobStoreError) {
        try await inner.commit()
        if onlooker.isAlive() { onlooker.oracle.put(added.withLock { $0 }, at: onlooker.node) }
    }
}

/// A store that says that it stored, and does not: what a holder uses that lies.
struct HollowBlobs: WrappedStore {
    let wrapped: any BlobStore
    let isHollow: @Sendable () -> Bool

    func batch(into pack: PackID, isNew: Bool) -> any BlobBatch {
        CollectedWrites(put: { (writes) throws(BlobStoreError) in
            guard !isHollow() else { return }
            try await wrapped.put(writes, into: pack, isNew: isNew)
        })
    }

    func read(_ count: Int, at place: BlobPlace) async throws(BlobStoreError) -> [UInt8]? {
        isHollow() ? nil : try await wrapped.read(count, at: place)
    }
}
