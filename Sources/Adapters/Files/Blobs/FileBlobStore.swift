import Glibc
import QuloudCore
import QuloudSystem
import Synchronization

/// Packs as files in 256 directories. The caller keeps other processes away (`DirectoryLock`).
package final class FileBlobStore: BlobStore, SleepingDisk {
    /// What holds the store.
    package let fileSystem: FileSystemKind
    package let id: StoreID
    private let directories: DiskResource<BlobLayout>
    var layout: BlobLayout { directories.value }
    let calls: BlobCalls
    // Many syncs wait on the device at once; who reads or writes has threads of its own, so as not to wait behind them.
    let staging: DiskThreads
    let writing: DiskThreads
    let reading: DiskThreads
    private let activity: DiskActivity?
    private let directory: SystemPath
    private var text: String { directory.text }
    private let fault = Mutex<String?>(nil)

    private init(
        _ layout: BlobLayout, _ kind: FileSystemKind, _ calls: BlobCalls, _ directory: SystemPath,
        _ runner: BlockingPool.Runner?, _ closing: DiskThreads? = nil
    ) {
        let watchdog = closing?.watchdog
        staging = DiskThreads("quloud.blobs.stage", width: 4, watchdog: watchdog, runner: runner).forWrites
        writing = DiskThreads("quloud.blobs.write", width: 8, watchdog: watchdog, runner: runner).forWrites
        reading = DiskThreads("quloud.blobs.read", width: 4, watchdog: watchdog, runner: runner)
        activity = watchdog.map { DiskActivity(of: [directory], under: $0) }
        id = layout.id
        directories = DiskResource(layout, closingOn: closing ?? writing)
        self.calls = calls
        self.directory = directory
        fileSystem = kind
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
                let layout = try BlobLayout.open(directory, expecting: expected, watchdog: nil)
                let kind = (try? FileSystemKind(of: layout.root)) ?? .other("unknown")
                return FileBlobStore(layout, kind, calls, directory, runner)
            }
        }
    }

    /// Blocks.
    /// - Parameters:
    ///   - completing: makes what is missing, and what an earlier process wrote durable.
    ///   - threads: close its directories. All calls are under their watchdog.
    convenience init(_ directory: SystemPath, expecting expected: StoreID, completing: Bool, threads: DiskThreads)
        throws
    {
        let layout = try Self.refusing(directory, expected) {
            try completing
                ? BlobLayout.open(directory, expecting: expected, watchdog: threads.watchdog)
                : .read(directory, expecting: expected, watchdog: threads.watchdog)
        }
        self.init(layout, (try? FileSystemKind(of: layout.root)) ?? .other("unknown"), .system, directory, nil, threads)
    }

    /// What `open` would say of a store that is there, without changing anything.
    package static func inspect(_ directory: SystemPath, expecting expected: StoreID) throws {
        try refusing(directory, expected) { try BlobLayout.inspect(directory, expecting: expected) }
    }

    /// Whether the "format" file is there, and names no store that this version knows.
    package static func hasUnreadableMarker(_ directory: SystemPath) -> Bool {
        do throws(Errno) {
            _ = try BlobMarker.read(in: try FileDescriptor.open(directory, O_RDONLY | O_DIRECTORY))
            return false
        } catch {
            return error.code == EMEDIUMTYPE
        }
    }

    /// Whether the volume was mounted anew, so that only a store that is opened again can reach it.
    package func isRemounted() async -> Bool {
        let isRemounted = try? await reading.run {
            !self.layout.isPresent() && (try? Self.inspect(self.directory, expecting: self.id)) != nil
        }
        return isRemounted == true
    }

    private static func refusing<Value>(
        _ directory: SystemPath, _ expected: StoreID?, _ work: () throws -> Value
    ) throws -> Value {
        do {
            return try work()
        } catch let error as Errno {
            if error.code == EROFS { throw StoreRefusal(directory.text, expecting: expected, .readOnly) }
            throw BlobStoreError(
                error.isFull ? .full : .failed, "cannot open blob store \(directory.text): \(reason(error))",
                cause: error.cause)
        }
    }

    private static func reason(_ error: Errno) -> String {
        error.code == EMEDIUMTYPE ? "its \"format\" file is damaged or was written by another version" : "\(error)"
    }

    package func activityStamp() async -> Int? { await activity?.stamp() }

    package var appends: Bool { true }

    package func batch(into pack: PackID, isNew: Bool) -> any BlobBatch {
        FileBlobBatch(self, pack: pack, isNew: isNew)
    }

    package func read(_ count: Int, at place: BlobPlace) async throws(BlobStoreError) -> [UInt8]? {
        try await reading(place.pack) { [fileSystem] (file) throws(Errno) in
            guard fileSystem.bypassesCacheWell else { return try file.read(at: place.offset, count: count) }
            return try file.readUncached(at: place.offset, count: count)
        }
    }

    package func size(of pack: PackID) async throws(BlobStoreError) -> Int64? {
        try await reading(pack) { (file) throws(Errno) in Int64(try file.status().size) }
    }

    /// Nil when the pack is gone.
    private func reading<Value: Sendable>(
        _ pack: PackID, _ body: @escaping @Sendable (FileDescriptor) throws(Errno) -> Value
    ) async throws(BlobStoreError) -> Value? {
        try await reading.run { () throws(BlobStoreError) in
            if let value = try self.withFile(pack, body) { return value }
            try self.requirePresent(self.layout.shards[PackPath(pack).shard])
            // It is the store. But was it when it was asked?
            return try self.withFile(pack, body)
        }
    }

    private func withFile<Value>(
        _ pack: PackID, _ body: (FileDescriptor) throws(Errno) -> Value
    ) throws(BlobStoreError) -> Value? {
        let path = PackPath(pack)
        do throws(Errno) {
            let file = try layout.shards[path.shard].openForReading(path.name)
            reading.watchdog?.track(file)
            guard try file.status().kind == .file else { throw Errno(EINVAL, "open") }
            return try body(file)
        } catch  where error.code == ENOENT {
            return nil
        } catch {
            try requirePresent(layout.shards[path.shard])
            throw BlobStoreError(.failed, "cannot read pack \(pack.short) in \(text): \(error)", cause: error.cause)
        }
    }

    package func punch(_ holes: [Range<Int64>], in pack: PackID) async throws(BlobStoreError) -> Bool {
        guard fileSystem.freesHoles else { return false }
        let path = PackPath(pack)
        return try await writing.run { () throws(BlobStoreError) in
            do throws(Errno) {
                let file = try self.layout.shards[path.shard].open(path.name, O_WRONLY | O_NOFOLLOW)
                for hole in holes where try !file.punchHole(hole) { return false }
                return true
            } catch {
                throw self.failure(error, "free a blob")
            }
        }
    }

    package func remove(_ packs: [PackID]) async throws(BlobStoreError) {
        let paths = packs.map(PackPath.init)
        try await writing.run { () throws(BlobStoreError) in
            for path in paths {
                do throws(Errno) {
                    try self.layout.shards[path.shard].unlink(path.name)
                    self.writing.noteProgress()
                } catch  where error.code == ENOENT {
                    try self.requirePresent(self.layout.shards[path.shard])
                } catch {
                    throw self.failure(error, "remove a pack")
                }
            }
        }
        try await syncShards(of: paths)
    }

    package func quarantine(_ pack: PackID) async throws(BlobStoreError) {
        let path = PackPath(pack)
        let shard = layout.shards[path.shard]
        try await writing.run { () throws(BlobStoreError) in
            do throws(Errno) {
                try self.layout.quarantine.rename(path.name, in: shard, to: path.name)
            } catch  where error.code == ENOENT {
                return try self.requirePresent(shard)
            } catch {
                throw self.failure(error, "move a file to quarantine")
            }
            try self.sync(self.layout.quarantine)
            try self.sync(shard)
        }
    }

    package func room() async throws(BlobStoreError) -> DiskRoom {
        try refuseIfDegraded()
        return try await reading.with(.look).run { () throws(BlobStoreError) in
            self.activity?.watch()
            try self.requirePresent()
            do throws(Errno) {
                let room = try self.layout.root.room()
                return DiskRoom(freeBytes: room.free, totalBytes: room.total)
            } catch {
                throw self.failure(error, "determine the free space")
            }
        }
    }

    package func packs(after name: PackID?, limit: Int) async throws(BlobStoreError) -> [PackID] {
        try await reading.run { () throws(BlobStoreError) in
            var found: [PackID] = []
            for shard in (name.map { PackPath($0).shard } ?? 0)..<256 where found.count < limit {
                do throws(Errno) {
                    let names = try self.layout.shards[shard].names().compactMap { Self.key($0, in: shard) }
                    let wanted = name.map { name in names.filter { $0 > name } } ?? names
                    found += wanted.sorted().prefix(limit - found.count)
                    self.reading.noteProgress()
                } catch {
                    throw self.failure(error, "list packs")
                }
            }
            try self.requirePresent()
            return found
        }
    }

    package func listing(after name: PackID?, limit: Int) async throws(BlobStoreError) -> [ListedPack] {
        let names = try await packs(after: name, limit: limit)
        return try await reading.run { () throws(BlobStoreError) in
            names.map { pack in
                let path = PackPath(pack)
                let status = try? self.layout.shards[path.shard].status(of: path.name)
                self.reading.noteProgress()
                return ListedPack(pack, size: status.map { Int64($0.size) })
            }
        }
    }

    /// `nil` for files that are no packs, or lie in the wrong directory.
    private static func key(_ name: [UInt8], in shard: Int) -> PackID? {
        guard let key = PackID(hex: String(decoding: name, as: UTF8.self)) else { return nil }
        let place = PackPath(key)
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

    /// Blocks.
    private var absence: BlobStoreError {
        if let error = layout.markerError, error.cause != nil {
            return BlobStoreError(.absent, "cannot read the \"format\" file in \(text): \(error)", cause: error.cause)
        }
        return BlobStoreError(
            .absent, "store \(id.short) is no longer in \(text); mount its volume, and the node resumes by itself")
    }

    /// - Parameter isSync: the failed call was to make something durable. What it was about to write is lost, and the
    ///   kernel may say so only once: nothing that the store says afterwards could be trusted.
    func failure(_ error: Errno, _ what: String, isSync: Bool = false) -> BlobStoreError {
        if error.isFull, !isSync { return BlobStoreError(.full, "cannot \(what) in \(text): \(error)") }
        let deviceFailed = [EIO, EROFS, ENODEV, ENXIO, ESTALE].contains(error.code)
        guard isSync || deviceFailed else {
            return layout.isPresent()
                ? BlobStoreError(.failed, "cannot \(what) in \(text): \(error)", cause: error.cause) : absence
        }
        fault.withLock { $0 = $0 ?? "\(error)" }
        return BlobStoreError(.degraded, "cannot \(what) in \(text): \(error)", cause: error.cause)
    }

    /// Syncs each directory once that holds one of `places`.
    func syncShards(of places: [PackPath]) async throws(BlobStoreError) {
        let shards = Array(Set(places.map(\.shard)))
        try await writing.forEach(shards.count) { (index) throws(BlobStoreError) in
            try self.sync(self.layout.shards[shards[index]])
        }
    }

    func sync(file: FileDescriptor) throws(BlobStoreError) {
        do throws(Errno) {
            try calls.syncFile(file)
        } catch {
            // Out of room only now, as where blocks are chosen late: the blobs are lost, the device is not.
            throw failure(error, "sync a pack", isSync: !error.isFull)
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

extension Errno {
    var cause: BlobStoreError.Cause? {
        switch code {
        case EROFS: .readOnly
        case EACCES, EPERM: .refused
        // A FUSE program that has died, and a file server that is down.
        case ENOTCONN, EHOSTDOWN, EHOSTUNREACH: .unreachable
        case ETIMEDOUT: .unresponsive
        case EIO, EMEDIUMTYPE, EUCLEAN, EBADMSG: .unreadable
        default: nil
        }
    }
}
