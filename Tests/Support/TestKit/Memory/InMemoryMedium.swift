package import QuloudCore
import QuloudCrypto
import Synchronization

/// A disk or bucket that outlives the machines that use it.
package final class InMemoryStorePlace: Sendable {
    package struct State {
        package var id: NodeID?
        package var files: [String: [UInt8]] = [:]
        package var isReadOnly = false
        package var traits = BucketTraits()
        /// Stands in for a bucket's pass over its locks.
        package var extendLocks: @Sendable () throws(BlobStoreError) -> Timestamp = { Timestamp(milliseconds: 0) }
        /// Counts how often it was plugged in.
        var mount = 0
    }

    package let blobs: InMemoryBlobStore
    package let kind: StoreKind
    private let state: Mutex<State>

    package var isBucket: Bool { kind == .bucket }

    package convenience init(isBucket: Bool = false, totalBytes: Int64 = 1 << 40) {
        self.init(isBucket ? .bucket : .disk, totalBytes: totalBytes)
    }

    package init(_ kind: StoreKind, totalBytes: Int64 = 1 << 40) {
        blobs = InMemoryBlobStore(totalBytes: totalBytes, appends: false)
        self.kind = kind
        state = Mutex(State())
    }

    private init(_ other: InMemoryStorePlace) {
        (blobs, kind) = (other.blobs.copy(), other.kind)
        state = Mutex(other.content)
    }

    /// A clone that is plugged in, and cannot be written to.
    package func readOnlyCopy() -> InMemoryStorePlace {
        let copy = InMemoryStorePlace(self)
        copy.change { $0.isReadOnly = true }
        copy.setPlugged(true)
        return copy
    }

    package var content: State { state.withLock { $0 } }
    package var isPlugged: Bool { !blobs.isAbsent }

    package func change(_ edit: (inout State) -> Void) { state.withLock { edit(&$0) } }

    package func setPlugged(_ isPlugged: Bool) {
        change { $0.mount += 1 }
        blobs.setAbsent(!isPlugged)
    }

    package func medium() -> any StoreMedium { isBucket ? InMemoryBucket(self) : InMemoryMedium(self) }
}

private class InMemoryMedium: StoreMedium, WatchedDisk, @unchecked Sendable {
    // SAFETY: immutable, and not final only for the sake of its one subclass.
    let place: InMemoryStorePlace
    let delay = Latest<BlobStoreError?>(nil)
    private let mount: Int

    init(_ place: InMemoryStorePlace) { (self.place, mount) = (place, place.content.mount) }

    var blobs: any BlobStore { place.blobs }

    func activityStamp() -> Int? { place.blobs.stamp.value }
    func changeStamp() -> Int? { place.blobs.stamp.value }

    func identity() throws(BlobStoreError) -> NodeID? {
        if place.kind != .disk { return try present().id }
        return place.isPlugged && place.content.mount == mount ? place.content.id : nil
    }

    func fileSystemID() -> String? { place.isPlugged && place.kind == .disk ? "disk" : nil }

    func writeObstacle() -> String? { place.content.isReadOnly ? "it is mounted read-only" : nil }

    func requireEmpty() throws(BlobStoreError) {
        guard try present().files.isEmpty else { throw BlobStoreError(.failed, "it is not empty") }
    }

    func create(_ id: NodeID, keyFile: [UInt8]) throws(BlobStoreError) {
        try write(keyFile, as: StoreKeyFile.name)
        place.change { $0.id = id }
    }

    func room() async throws(BlobStoreError) -> DiskRoom? { place.kind != .disk ? nil : try await place.blobs.room() }

    func read(_ name: String) throws(BlobStoreError) -> [UInt8]? { try present().files[name] }

    func write(_ bytes: [UInt8], as name: String) throws(BlobStoreError) { try set(name, to: bytes) }

    func remove(_ name: String) throws(BlobStoreError) { try set(name, to: nil) }

    func names(in folder: String) throws(BlobStoreError) -> [String] {
        try present().files.keys.filter { $0.hasPrefix(folder + "/") }.map { String($0.dropFirst(folder.count + 1)) }
            .sorted()
    }

    func rest() -> Bool { true }
    func close() {}

    private func set(_ name: String, to bytes: [UInt8]?) throws(BlobStoreError) {
        guard try !present().isReadOnly else { throw BlobStoreError(.failed, "it is mounted read-only") }
        place.change { $0.files[name] = bytes }
    }

    private func present() throws(BlobStoreError) -> InMemoryStorePlace.State {
        place.blobs.accesses.update { $0 += 1 }
        guard place.isPlugged else { throw BlobStoreError(.absent, "the store is not there") }
        return place.content
    }
}

private final class InMemoryBucket: InMemoryMedium, BucketMedium, @unchecked Sendable {
    // SAFETY: it adds no state.
    func traits() -> BucketTraits { place.content.traits }
    func extendLocks() throws(BlobStoreError) -> Timestamp { try place.content.extendLocks() }
}
