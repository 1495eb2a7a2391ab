import QuloudCore

/// A holder's packs, with every call counted by its `StoreWatch`. A blocked system call cannot be cancelled, so this
/// only keeps further calls from queueing behind it, and from reaching the medium after the holder was closed.
struct WatchedBlobs: BlobStore {
    let base: any BlobStore
    let watch: StoreWatch

    var appends: Bool { base.appends }

    func batch(into pack: PackID, isNew: Bool) -> any BlobBatch {
        Batch(base: base.batch(into: pack, isNew: isNew), watch: watch)
    }

    func read(_ count: Int, at place: BlobPlace) async throws(BlobStoreError) -> [UInt8]? {
        try await watch.counting(.read) { () async throws(BlobStoreError) in try await base.read(count, at: place) }
    }

    func size(of pack: PackID) async throws(BlobStoreError) -> Int64? {
        try await watch.counting(.read) { () async throws(BlobStoreError) in try await base.size(of: pack) }
    }

    func punch(_ holes: [Range<Int64>], in pack: PackID) async throws(BlobStoreError) -> Bool {
        try await watch.counting(.write) { () async throws(BlobStoreError) in try await base.punch(holes, in: pack) }
    }

    func remove(_ packs: [PackID]) async throws(BlobStoreError) {
        try await watch.counting(.write) { () async throws(BlobStoreError) in try await base.remove(packs) }
    }

    func quarantine(_ pack: PackID) async throws(BlobStoreError) {
        try await watch.counting(.write) { () async throws(BlobStoreError) in try await base.quarantine(pack) }
    }

    func room() async throws(BlobStoreError) -> DiskRoom {
        try await watch.counting(.read) { () async throws(BlobStoreError) in try await base.room() }
    }

    func packs(after pack: PackID?, limit: Int) async throws(BlobStoreError) -> [PackID] {
        try await watch.counting(.read) { () async throws(BlobStoreError) in
            try await base.packs(after: pack, limit: limit)
        }
    }

    private struct Batch: BlobBatch {
        let base: any BlobBatch
        let watch: StoreWatch

        func write(_ bytes: ArraySlice<UInt8>, at offset: Int64) async throws(BlobStoreError) {
            try await watch.counting(.write) { () async throws(BlobStoreError) in
                try await base.write(bytes, at: offset)
            }
        }

        func commit() async throws(BlobStoreError) {
            try await watch.counting(.write) { () async throws(BlobStoreError) in try await base.commit() }
        }
    }
}

/// The calls to a medium that have not returned yet. Reads and writes are counted apart, since a disk may answer reads
/// from the cache while a sync hangs.
struct PendingCalls: Sendable {
    enum Kind: Sendable { case read, write }

    private struct Queue {
        var count = 0
        var progressAt = Duration.zero
    }

    private var reads = Queue()
    private var writes = Queue()
    private(set) var returnedAt = Duration.zero

    private subscript(kind: Kind) -> Queue {
        get { kind == .read ? reads : writes }
        set { if kind == .read { reads = newValue } else { writes = newValue } }
    }

    mutating func begin(_ kind: Kind, at uptime: Duration) {
        if self[kind].count == 0 { self[kind].progressAt = uptime }
        self[kind].count += 1
    }

    mutating func end(_ kind: Kind, at uptime: Duration) {
        self[kind] = Queue(count: self[kind].count - 1, progressAt: uptime)
        returnedAt = uptime
    }

    /// For how long calls have waited without any of them returning; nil if none waits.
    func stall(of kind: Kind, at uptime: Duration) -> Duration? {
        self[kind].count > 0 ? uptime - self[kind].progressAt : nil
    }
}
