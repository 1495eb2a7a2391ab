import QuloudCore
import QuloudFiles

/// Packs behind `MediumFaults`.
struct FaultyBlobs: BlobStore {
    let base: any BlobStore
    let faults: MediumFaults
    let watchdog: DiskWatchdog

    var appends: Bool { base.appends }

    func batch(into pack: PackID, isNew: Bool) -> any BlobBatch {
        Batch(base: base.batch(into: pack, isNew: isNew), blobs: self)
    }

    func read(_ count: Int, at place: BlobPlace) async throws(BlobStoreError) -> [UInt8]? {
        try await pass(.readPack)
        return try await base.read(count, at: place)
    }

    func size(of pack: PackID) async throws(BlobStoreError) -> Int64? {
        try await pass(.sizePack)
        return try await base.size(of: pack)
    }

    func punch(_ holes: [Range<Int64>], in pack: PackID) async throws(BlobStoreError) -> Bool {
        try await pass(.remove)
        return try await base.punch(holes, in: pack)
    }

    func remove(_ packs: [PackID]) async throws(BlobStoreError) {
        try await pass(.remove)
        try await base.remove(packs)
    }

    func quarantine(_ pack: PackID) async throws(BlobStoreError) {
        try await pass(.remove)
        try await base.quarantine(pack)
    }

    func room() async throws(BlobStoreError) -> DiskRoom {
        try await pass(.measure)
        return faults.room(try await base.room())
    }

    func listing(after pack: PackID?, limit: Int) async throws(BlobStoreError) -> [ListedPack] {
        try await pass(.listPacks)
        return try await base.listing(after: pack, limit: limit)
    }

    func packs(after pack: PackID?, limit: Int) async throws(BlobStoreError) -> [PackID] {
        try await pass(.listPacks)
        return try await base.packs(after: pack, limit: limit)
    }

    private func pass(_ call: MediumFaults.Call) async throws(BlobStoreError) {
        try await faults.pass(call, under: watchdog)
    }

    private struct Batch: BlobBatch {
        let base: any BlobBatch
        let blobs: FaultyBlobs

        func write(_ bytes: ArraySlice<UInt8>, at offset: Int64) async throws(BlobStoreError) {
            try await blobs.pass(.write(bytes: bytes.count))
            try await base.write(bytes, at: offset)
        }

        func commit() async throws(BlobStoreError) {
            try await blobs.pass(.write(bytes: 0))
            try await base.commit()
            blobs.faults.firstCommit.update { $0 = $0 ?? blobs.faults.time.uptime }
        }
    }
}

/// A disk behind `MediumFaults`, with the real adapter's deadline.
class FaultyMedium: StoreMedium, @unchecked Sendable {
    // SAFETY: immutable, and not final only for the sake of its one subclass.
    private let faults: MediumFaults
    private let watchdog: DiskWatchdog
    private let base: any StoreMedium

    fileprivate init(_ base: any StoreMedium, _ faults: MediumFaults, _ watchdog: DiskWatchdog) {
        (self.base, self.faults, self.watchdog) = (base, faults, watchdog)
    }

    static func wrapping(_ base: any StoreMedium, in faults: MediumFaults, under watchdog: DiskWatchdog)
        -> any StoreMedium
    {
        guard let bucket = base as? any BucketMedium else { return FaultyMedium(base, faults, watchdog) }
        return FaultyBucket(bucket: bucket, faults, watchdog)
    }

    var blobs: any BlobStore { FaultyBlobs(base: base.blobs, faults: faults, watchdog: watchdog) }
    var delay: Latest<BlobStoreError?> { watchdog.delay }

    func identity() async throws(BlobStoreError) -> NodeID? {
        try await pass(.identify)
        return try await base.identity()
    }

    func fileSystemID() async throws(BlobStoreError) -> String? {
        try await pass(.identifyFileSystem)
        return try await base.fileSystemID()
    }

    func writeObstacle() async -> String? {
        try? await pass(.checkWriting)
        return faults.rule.writeObstacle
    }

    func requireEmpty() async throws(BlobStoreError) {
        try await pass(.listFiles)
        try await base.requireEmpty()
    }

    func create(_ id: NodeID, keyFile: [UInt8]) async throws(BlobStoreError) {
        try await pass(.write(bytes: keyFile.count))
        try await base.create(id, keyFile: keyFile)
    }

    func room() async throws(BlobStoreError) -> DiskRoom? {
        guard let measured = try await base.room() else { return nil }
        try await pass(.measure)
        return faults.room(measured)
    }

    func read(_ name: String) async throws(BlobStoreError) -> [UInt8]? {
        try await pass(.readFile(name))
        return try await base.read(name)
    }

    func write(_ bytes: [UInt8], as name: String) async throws(BlobStoreError) {
        try await pass(.write(bytes: bytes.count))
        try await base.write(bytes, as: name)
    }

    func remove(_ name: String) async throws(BlobStoreError) {
        try await pass(.remove)
        try await base.remove(name)
    }

    func names(in folder: String) async throws(BlobStoreError) -> [String] {
        try await pass(.listFiles)
        return try await base.names(in: folder)
    }

    func rest() -> Bool { base.rest() }
    func close() { base.close() }

    fileprivate func pass(_ call: MediumFaults.Call) async throws(BlobStoreError) {
        try await faults.pass(call, under: watchdog)
    }
}

/// The S3 client keeps to the same deadlines over real HTTP, so the watchdog stands in for it.
private final class FaultyBucket: FaultyMedium, BucketMedium, @unchecked Sendable {
    // SAFETY: immutable.
    private let bucket: any BucketMedium

    init(bucket: any BucketMedium, _ faults: MediumFaults, _ watchdog: DiskWatchdog) {
        self.bucket = bucket
        super.init(bucket, faults, watchdog)
    }

    func traits() async throws(BlobStoreError) -> BucketTraits {
        try await pass(.write(bytes: 1))
        return try await bucket.traits()
    }

    func extendLocks() async throws(BlobStoreError) -> Timestamp {
        try await pass(.write(bytes: 0))
        return try await bucket.extendLocks()
    }
}
