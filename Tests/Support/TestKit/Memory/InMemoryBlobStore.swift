package import QuloudCore
import Synchronization

/// A blob store that forgets everything with the process. Tests can address the blobs in it by their holding keys.
package final class InMemoryBlobStore: BlobStore, SleepingDisk {
    private struct File {
        /// What was written, by offset. The rest reads as zeros.
        var writes: [Int64: [UInt8]] = [:]
        var size: Int64 = 0
        var used: Int64 { writes.values.reduce(0) { $0 + Int64($1.count) } }

        func read(_ count: Int, at offset: Int64) -> [UInt8] {
            let end = min(offset + Int64(count), size)
            guard offset < end else { return [] }
            if let exact = writes[offset], exact.count == end - offset { return exact }
            var bytes = [UInt8](repeating: 0, count: Int(end - offset))
            for (start, written) in writes where start < end && start + Int64(written.count) > offset {
                let (first, last) = (max(start, offset), min(start + Int64(written.count), end))
                bytes.replaceSubrange(
                    Int(first - offset)..<Int(last - offset), with: written[Int(first - start)..<Int(last - start)])
            }
            return bytes
        }
    }

    private struct State {
        var files: [PackID: File] = [:]
        var quarantined: Set<PackID> = []
        /// Where each holding's blob was written last.
        var places: [HoldingKey: BlobPlace] = [:]
        /// Blobs that are gone, as if each had been a file.
        var lost: [BlobPlace: [UInt8]] = [:]
        var used: Int64 { files.values.reduce(0) { $0 + $1.used } }
        var isDegraded = false
        var isAbsent = false
        var punches = true
        var refusals = 0
        var unreadable: Set<HoldingKey> = []
        var badSectors: Set<BlobPlace> = []
        var isUnreadable = false
        var archived: Set<PackID> = []
        var refusesDeletion = false
        var reads: [BlobPlace] = []

        func blob(_ key: HoldingKey) -> [UInt8]? { places[key].flatMap { files[$0.pack]?.writes[$0.offset] } }
    }

    private let state = Mutex(State())
    private let totalBytes: Int64
    package let appends: Bool
    /// Set by a test that lets the disk sleep.
    package let stamp = Latest<Int?>(nil)
    /// How many calls would have reached a disk.
    package let accesses = Latest(0)
    /// Makes writes slow, or has them hang.
    package let beforeCommit = Latest<@Sendable () async -> Void>({})

    /// - Parameter totalBytes: a batch that would exceed it throws `.full` and stores nothing.
    package init(totalBytes: Int64 = 1 << 40, appends: Bool = true) {
        (self.totalBytes, self.appends) = (totalBytes, appends)
    }

    package func batch(into pack: PackID, isNew: Bool) -> any BlobBatch {
        CollectedWrites { () throws(BlobStoreError) in
            try self.admit()
        } put: { (writes) async throws(BlobStoreError) in
            await self.beforeCommit.value()
            try self.store(writes, in: pack, isNew: isNew)
        }
    }

    private func admit() throws(BlobStoreError) {
        let isRefused = try present { state in
            guard state.refusals > 0 else { return false }
            state.refusals -= 1
            return true
        }
        if isRefused { throw BlobStoreError(.full, "write a blob: no room left") }
    }

    private func store(_ writes: [CollectedWrites.Write], in pack: PackID, isNew: Bool) throws(BlobStoreError) {
        try present { (state) throws(BlobStoreError) in
            guard !state.isDegraded else { throw Self.degraded }
            guard isNew || state.files[pack] != nil else { throw BlobStoreError(.failed, "the pack is gone") }
            guard state.used + writes.reduce(0, { $0 + Int64($1.bytes.count) }) <= totalBytes else {
                throw BlobStoreError(.full, "store \(writes.count) blobs: no room left")
            }
            for (offset, bytes) in writes {
                let size = max(state.files[pack]?.size ?? 0, offset + Int64(bytes.count))
                state.files[pack, default: File()].writes[offset] = bytes
                state.files[pack]?.size = size
                guard let header = try? StoredBlob.header(of: bytes) else { continue }
                state.places[header.key ?? HoldingKey(pack.value)] = BlobPlace(pack, at: offset)
            }
        }
    }

    package func read(_ count: Int, at place: BlobPlace) async throws(BlobStoreError) -> [UInt8]? {
        try requireUnarchived(place.pack)
        if state.withLock({ $0.badSectors.contains(place) }) {
            throw BlobStoreError(.failed, "input/output error", cause: .unreadable)
        }
        if state.withLock({ state in state.isUnreadable || state.unreadable.contains { state.places[$0] == place } }) {
            throw BlobStoreError(.failed, "input/output error")
        }
        return try present { state in
            state.reads.append(place)
            // A longer read is a scan, which goes on behind it.
            if state.lost[place]?.count == count { return nil }
            return state.files[place.pack]?.read(count, at: place.offset)
        }
    }

    package func size(of pack: PackID) async throws(BlobStoreError) -> Int64? {
        try requireUnarchived(pack)
        return try present { $0.files[pack]?.size }
    }

    private func requireUnarchived(_ pack: PackID) throws(BlobStoreError) {
        guard state.withLock({ $0.archived.contains(pack) }) else { return }
        throw BlobStoreError(.failed, "the object is archived", isArchived: true)
    }

    package func punch(_ holes: [Range<Int64>], in pack: PackID) async throws(BlobStoreError) -> Bool {
        try present { state in
            guard appends, state.punches else { return false }
            for (offset, bytes) in state.files[pack]?.writes ?? [:] {
                for hole in holes where hole.overlaps(offset..<offset + Int64(bytes.count)) {
                    let range = (Int(hole.lowerBound - offset)..<Int(hole.upperBound - offset)).clamped(
                        to: bytes.indices)
                    state.files[pack]?.writes[offset]?.replaceSubrange(
                        range, with: [UInt8](repeating: 0, count: range.count))
                    if range == bytes.indices { state.files[pack]?.writes[offset] = nil }
                }
            }
            return true
        }
    }

    package func remove(_ packs: [PackID]) async throws(BlobStoreError) {
        if state.withLock({ $0.refusesDeletion }) { throw BlobStoreError(.absent, "deleting is denied") }
        try present { state in for pack in packs { state.files[pack] = nil } }
    }

    package func quarantine(_ pack: PackID) async throws(BlobStoreError) {
        try present { state in if state.files.removeValue(forKey: pack) != nil { state.quarantined.insert(pack) } }
    }

    package func activityStamp() -> Int? { stamp.value }

    package func room() async throws(BlobStoreError) -> DiskRoom {
        try present { (state) throws(BlobStoreError) in
            guard !state.isDegraded else { throw Self.degraded }
            return DiskRoom(freeBytes: max(totalBytes - state.used, 0), totalBytes: totalBytes)
        }
    }

    package func packs(after pack: PackID?, limit: Int) async throws(BlobStoreError) -> [PackID] {
        try present { state in
            let later = state.files.keys.filter { name in pack.map { name > $0 } ?? true }
            return Array(later.sorted().prefix(max(limit, 0)))
        }
    }

    package func listing(after pack: PackID?, limit: Int) async throws(BlobStoreError) -> [ListedPack] {
        let names = try await packs(after: pack, limit: limit)
        return state.withLock { state in names.map { ListedPack($0, size: state.files[$0]?.size) } }
    }

    private func present<Value>(
        _ work: (inout State) throws(BlobStoreError) -> Value
    ) throws(BlobStoreError) -> Value {
        accesses.update { $0 += 1 }
        return try state.withLock { (state) throws(BlobStoreError) in
            guard !state.isAbsent else { throw BlobStoreError(.absent, "the store is not there") }
            return try work(&state)
        }
    }

    private static let degraded = BlobStoreError(.degraded, "store blobs: an earlier write failed")
}

// MARK: - By holding key

extension InMemoryBlobStore {
    package func read(_ key: HoldingKey) async throws(BlobStoreError) -> [UInt8]? { try present { $0.blob(key) } }

    /// The keys of the blobs that are there, in order.
    package func names(after key: HoldingKey?, limit: Int) async throws(BlobStoreError) -> [HoldingKey] {
        try present { state in
            let later = state.places.keys.filter { name in state.blob(name) != nil && key.map { name > $0 } ?? true }
            return Array(later.sorted().prefix(limit))
        }
    }

    /// These blobs are gone, and their neighbours stay.
    package func lose(_ keys: [HoldingKey]) {
        state.withLock { state in
            for place in keys.compactMap({ state.places[$0] }) {
                state.lost[place] =
                    state.files[place.pack]?.writes.removeValue(forKey: place.offset) ?? state.lost[place]
            }
        }
    }

    /// What was lost is there again.
    package func findAgain() {
        state.withLock { state in
            for (place, bytes) in exchange(&state.lost, with: [:]) {
                state.files[place.pack]?.writes[place.offset] = bytes
            }
        }
    }

    /// Changes a stored blob behind the store's back, as a failing disk does. Does nothing when it is not there.
    package func tamper(with key: HoldingKey, _ change: (inout [UInt8]) -> Void) {
        state.withLock { state in
            guard let place = state.places[key], var bytes = state.blob(key) else { return }
            change(&bytes)
            state.files[place.pack]?.writes[place.offset] = bytes
        }
    }

    package func failToRead(_ key: HoldingKey) { state.withLock { _ = $0.unreadable.insert(key) } }

    /// Unlike a holding that fails, this is not met again once the blob has been written elsewhere.
    package func failToRead(at place: BlobPlace) { state.withLock { _ = $0.badSectors.insert(place) } }
}

// MARK: - The whole store

extension InMemoryBlobStore {
    /// Every read fails, or works again.
    package func setUnreadable(_ isUnreadable: Bool) { state.withLock { $0.isUnreadable = isUnreadable } }

    /// Loses every pack, and goes on working.
    package func empty() { state.withLock { $0.files = [:] } }

    /// Loses the last write of a pack.
    package func tear(_ pack: PackID) {
        state.withLock { state in
            guard let last = state.files[pack]?.writes.keys.max() else { return }
            state.files[pack]?.writes[last] = nil
            state.files[pack]?.size = last
        }
    }

    /// As a power cut leaves a file that was not synced.
    package func cut(_ pack: PackID, to size: Int64) { state.withLock { $0.files[pack]?.size = size } }

    /// As a snapshot of a virtual machine has it.
    package func copy() -> InMemoryBlobStore {
        let (copy, saved) = (InMemoryBlobStore(totalBytes: totalBytes, appends: appends), state.withLock { $0 })
        copy.state.withLock { $0 = saved }
        return copy
    }

    /// As a bucket's lifecycle rule does.
    package func setArchived(_ packs: some Sequence<PackID>) { state.withLock { $0.archived = Set(packs) } }

    package func setRefusesDeletion(_ refuses: Bool) { state.withLock { $0.refusesDeletion = refuses } }

    package var isAbsent: Bool { state.withLock { $0.isAbsent } }

    /// Its volume goes, or comes back.
    package func setAbsent(_ isAbsent: Bool) { state.withLock { $0.isAbsent = isAbsent } }

    /// From now on as on exFAT.
    package func stopPunching() { state.withLock { $0.punches = false } }

    /// The next so many writes find no room.
    package func refuse(next count: Int) { state.withLock { $0.refusals = count } }

    /// From now on as after a failed sync: what is there is read, nothing more is taken.
    package func degrade() { state.withLock { $0.isDegraded = true } }

    package var quarantined: Set<PackID> { state.withLock { $0.quarantined } }

    /// Blobs and tables.
    package var usedBytes: Int64 { state.withLock(\.used) }

    /// Where reads began since the last call.
    package func takeReads() -> [BlobPlace] { state.withLock { exchange(&$0.reads, with: []) } }
}
