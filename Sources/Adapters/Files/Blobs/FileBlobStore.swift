import Glibc
import QuloudCore
import QuloudSystem
import Synchronization

/// Blobs as files, one each, in 256 directories.
///
/// A blob is written to a temporary file, synced, given its name, and that name's directory synced; a batch does each step for
/// all of its blobs before the next, so that syncs share journal commits. The caller keeps other processes away
/// (`DirectoryLock`).
package final class FileBlobStore: BlobStore {
    /// Bytes of the largest blob: a sealed chunk with the node's own layer around it.
    package static let blobSizeMax = Limits.sealedChunkSizeMax + 64 * 1024

    /// What holds the store.
    package let fileSystem: FileSystemKind
    let layout: BlobLayout
    package var id: StoreID { layout.id }
    let calls: BlobCalls
    let usesUnnamedFiles: Bool
    // Many syncs wait on the device at once; who reads or writes has threads of its own, so as not to wait behind them.
    let staging: BlockingPool
    let writing: BlockingPool
    let reading: BlockingPool
    private let directory: SystemPath
    private var text: String { directory.text }
    private let fault = Mutex<String?>(nil)

    private init(
        _ layout: BlobLayout, _ kind: FileSystemKind, _ calls: BlobCalls, _ directory: SystemPath,
        _ runner: BlockingPool.Runner?
    ) {
        staging = BlockingPool(label: "quloud.blobs.stage", width: 4, runner: runner)
        writing = BlockingPool(label: "quloud.blobs.write", width: 8, runner: runner)
        reading = BlockingPool(label: "quloud.blobs.read", width: 4, runner: runner)
        self.layout = layout
        self.calls = calls
        self.directory = directory
        fileSystem = kind
        usesUnnamedFiles = calls.unnamedFiles ?? kind.keepsUnnamedFiles
    }

    /// Opens the store in `directory`.
    /// - Parameters:
    ///   - expected: the store that belongs there. `nil` takes any, and makes one where there is none.
    ///   - runner: see `BlockingPool`.
    /// - Throws: `StoreRefusal` when another is there or none, `BlobStoreError`.
    package static func open(
        _ directory: SystemPath, expecting expected: StoreID? = nil, runner: BlockingPool.Runner? = nil
    ) async throws -> FileBlobStore {
        try await open(directory, expecting: expected, calls: .system, runner: runner)
    }

    package static func open(
        _ directory: SystemPath, expecting expected: StoreID? = nil, calls: BlobCalls,
        runner: BlockingPool.Runner? = nil
    ) async throws -> FileBlobStore {
        let pool = BlockingPool(label: "quloud.blobs.open", width: 1, runner: runner)
        return try await pool.run {
            try refusing(directory, expected) {
                let layout = try BlobLayout.open(directory, expecting: expected)
                let kind = (try? FileSystemKind(of: layout.root)) ?? .other("unknown")
                return FileBlobStore(layout, kind, calls, directory, runner)
            }
        }
    }

    /// What `open` would say of a store that is there, without changing anything.
    package static func inspect(_ directory: SystemPath, expecting expected: StoreID) throws {
        try refusing(directory, expected) { try BlobLayout.inspect(directory, expecting: expected) }
    }

    /// Whether the volume was mounted anew, so that only a store that is opened again can reach it.
    package func isRemounted() async -> Bool {
        await reading.run { !self.layout.isPresent() && (try? Self.inspect(self.directory, expecting: self.id)) != nil }
    }

    private static func refusing<Value>(
        _ directory: SystemPath, _ expected: StoreID?, _ work: () throws -> Value
    ) throws -> Value {
        do {
            return try work()
        } catch let error as Errno {
            if error.code == EROFS { throw StoreRefusal(directory.text, expecting: expected, .readOnly) }
            throw BlobStoreError(
                error.isFull ? .full : .failed, "cannot open blob store \(directory.text): \(reason(error))")
        }
    }

    private static func reason(_ error: Errno) -> String {
        error.code == EMEDIUMTYPE ? "its \"format\" file is damaged or was written by another version" : "\(error)"
    }

    package func batch() -> any BlobBatch { FileBlobBatch(self) }

    package func read(_ name: HoldingKey) async throws(BlobStoreError) -> [UInt8]? {
        let place = BlobPlace(name)
        return try await reading.run { () throws(BlobStoreError) in
            try self.content(of: name, in: self.layout.shards[place.shard])
        }
    }

    package func quarantined(_ name: HoldingKey) async throws(BlobStoreError) -> [UInt8]? {
        try await reading.run { () throws(BlobStoreError) in try self.content(of: name, in: self.layout.quarantine) }
    }

    private func content(of name: HoldingKey, in directory: FileDescriptor) throws(BlobStoreError) -> [UInt8]? {
        if let bytes = try file(name, in: directory) { return bytes }
        try requirePresent(directory)
        // It is the store. But was it when it was asked?
        return try file(name, in: directory)
    }

    private func file(_ name: HoldingKey, in directory: FileDescriptor) throws(BlobStoreError) -> [UInt8]? {
        do throws(Errno) {
            let file = try directory.openForReading(BlobPlace(name).name)
            let status = try file.status()
            guard status.kind == .file else { throw Errno(EINVAL, "open") }
            guard status.size <= Self.blobSizeMax else { throw Errno(EFBIG, "read") }
            let count = Int(status.size)
            return try fileSystem.bypassesCacheWell ? file.readUncached(count: count) : file.read(at: 0, count: count)
        } catch  where error.code == ENOENT {
            return nil
        } catch  where error.code == EFBIG {
            throw BlobStoreError(.tooLarge, "blob \(name.short) in \(text) exceeds the maximum blob size")
        } catch {
            try requirePresent(directory)
            throw BlobStoreError(.failed, "cannot read blob \(name.short) in \(text): \(error)")
        }
    }

    package func remove(_ names: [HoldingKey]) async throws(BlobStoreError) {
        let places = names.map(BlobPlace.init)
        try await writing.run { () throws(BlobStoreError) in
            for place in places {
                do throws(Errno) {
                    try self.layout.shards[place.shard].unlink(place.name)
                } catch  where error.code == ENOENT {
                    try self.requirePresent(self.layout.shards[place.shard])
                } catch {
                    throw self.failure(error, "remove a blob")
                }
            }
        }
        try await syncShards(of: places)
    }

    package func quarantine(_ name: HoldingKey) async throws(BlobStoreError) {
        let shard = layout.shards[BlobPlace(name).shard]
        try await move(name, from: shard, to: layout.quarantine)
    }

    package func takeBack(_ name: HoldingKey) async throws(BlobStoreError) {
        let shard = layout.shards[BlobPlace(name).shard]
        try await move(name, from: layout.quarantine, to: shard)
    }

    private func move(
        _ name: HoldingKey, from: FileDescriptor, to: FileDescriptor
    ) async throws(BlobStoreError) {
        let name = BlobPlace(name).name
        try await writing.run { () throws(BlobStoreError) in
            do throws(Errno) {
                try to.rename(name, in: from, to: name)
            } catch  where error.code == ENOENT {
                return try self.requirePresent(from)
            } catch {
                throw self.failure(error, "move a blob")
            }
            try self.sync(to)
            try self.sync(from)
        }
    }

    package func room() async throws(BlobStoreError) -> DiskRoom {
        try refuseIfDegraded()
        return try await reading.run { () throws(BlobStoreError) in
            try self.requirePresent()
            do throws(Errno) {
                let room = try self.layout.root.room()
                return DiskRoom(freeBytes: room.free, totalBytes: room.total)
            } catch {
                throw self.failure(error, "determine the free space")
            }
        }
    }

    package func names(after name: HoldingKey?, limit: Int) async throws(BlobStoreError) -> [HoldingKey] {
        try await reading.run { () throws(BlobStoreError) in
            var found: [HoldingKey] = []
            for shard in (name.map { BlobPlace($0).shard } ?? 0)..<256 where found.count < limit {
                do throws(Errno) {
                    let names = try self.layout.shards[shard].names().compactMap { Self.key($0, in: shard) }
                    let wanted = name.map { name in names.filter { $0 > name } } ?? names
                    found += wanted.sorted().prefix(limit - found.count)
                } catch {
                    throw self.failure(error, "list blobs")
                }
            }
            try self.requirePresent()
            return found
        }
    }

    /// `nil` for files that are no blobs, or lie in the wrong directory.
    private static func key(_ name: [UInt8], in shard: Int) -> HoldingKey? {
        guard let key = HoldingKey(hex: String(decoding: name, as: UTF8.self)) else { return nil }
        let place = BlobPlace(key)
        return place.name == name && place.shard == shard ? key : nil
    }
}

// MARK: - Failures

extension FileBlobStore {
    /// Throws when the device failed before.
    func refuseIfDegraded() throws(BlobStoreError) {
        guard let why = fault.withLock({ $0 }) else { return }
        throw BlobStoreError(.degraded, "blob store \(text) accepts no more chunks after an earlier error: \(why)")
    }

    /// Throws when the store is not there any more: nothing that its directories say can be believed.
    func requirePresent(_ directory: FileDescriptor? = nil) throws(BlobStoreError) {
        guard layout.isPresent(directory) else { throw absence }
    }

    private var absence: BlobStoreError {
        BlobStoreError(
            .absent, "store \(id.short) is no longer in \(text); mount its volume, and the node resumes by itself")
    }

    /// - Parameter isSync: the failed call was to make something durable. What it was about to write is lost, and the
    ///   kernel may say so only once: nothing that the store says afterwards could be trusted.
    func failure(_ error: Errno, _ what: String, isSync: Bool = false) -> BlobStoreError {
        if error.isFull, !isSync { return BlobStoreError(.full, "cannot \(what) in \(text): \(error)") }
        let deviceFailed = [EIO, EROFS, ENODEV, ENXIO, ESTALE].contains(error.code)
        guard isSync || deviceFailed else {
            return layout.isPresent() ? BlobStoreError(.failed, "cannot \(what) in \(text): \(error)") : absence
        }
        fault.withLock { $0 = $0 ?? "\(error)" }
        return BlobStoreError(.degraded, "cannot \(what) in \(text): \(error)")
    }

    /// Syncs each directory once that holds one of `places`.
    func syncShards(of places: [BlobPlace]) async throws(BlobStoreError) {
        let shards = Array(Set(places.map(\.shard)))
        try await writing.forEach(shards.count) { (index) throws(BlobStoreError) in
            try self.sync(self.layout.shards[shards[index]])
        }
    }

    private func sync(_ directory: FileDescriptor) throws(BlobStoreError) {
        do throws(Errno) {
            try calls.syncDirectory(directory)
        } catch {
            throw failure(error, "sync a folder", isSync: true)
        }
    }
}
