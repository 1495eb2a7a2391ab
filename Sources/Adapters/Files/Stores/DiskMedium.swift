import Glibc
import QuloudCore
import QuloudCrypto
import QuloudSystem
import Synchronization

/// An own store in a folder of a disk that may come and go. Only `create` makes its folder, so an empty mount point is
/// never written to.
package final class DiskMedium: StoreMedium, WatchedDisk {
    /// Where the parts of a store are.
    struct Layout: Sendable, Equatable {
        let folder: String
        let packs: String
        let marker: StoreID
        let node: NodeID
        /// Differs after a remount, and for a clone in the same place.
        let mount: [UInt64]
        /// The source of the mount, such as "/dev/sda1".
        let device: String?
    }

    /// What all media of one place share, so that a reload adds no thread to a disk that hangs.
    private struct Access {
        let watchdog: DiskWatchdog
        /// One at a time, so that a call also waits for the directories that were closed before it.
        let threads: DiskThreads
        let activity: DiskActivity
        let realFolder = Latest<String?>(nil)
    }

    private let place: String
    private let access: Access
    private let layout = Mutex<Layout?>(nil)
    private let packs: RestingBlobStore

    package static let folderName = "quloud-store"
    private static let fileMax = 1 << 20

    private static let accesses = Mutex<[String: Access]>([:])

    /// - Parameter place: absolute; the store is a folder in it.
    package init(_ place: String, time: any TimeSource = SystemTime()) {
        self.place = place
        access = Self.accesses.withLock { accesses in
            if let known = accesses[place] { return known }
            let watchdog = DiskWatchdog(place, time: time)
            // Wherever `find` looks.
            let folders = ["", "/\(Self.folderName)", "/quloud", "/quloud/blobs"].map { SystemPath((place + $0).utf8) }
            let new = Access(
                watchdog: watchdog, threads: DiskThreads("quloud.store", width: 1, watchdog: watchdog),
                activity: DiskActivity(of: folders, store: folders[1], under: watchdog))
            accesses[place] = new
            return new
        }
        packs = RestingBlobStore(place: place, threads: access.threads)
    }

    package var delay: Latest<BlobStoreError?> { access.watchdog.delay }
    package var blobs: any BlobStore { packs }
    package var folder: String { layout.withLock { $0?.folder } ?? "\(place)/\(Self.folderName)" }

    /// The store's folder without links, as of the last time that any medium found it. Does not touch the disk.
    package var lastRealFolder: String? { access.realFolder.value }

    /// The store's folder without links, if the disk tells within a few seconds.
    package func realFolder() async -> String {
        let real = try? await glance { [place] in BlockDisk.resolved(place) }
        return real.map { "\($0 == "/" ? "" : $0)/\(Self.folderName)" } ?? lastRealFolder
            ?? "\(place)/\(Self.folderName)"
    }

    package func activityStamp() async -> Int? { await access.activity.stamp() }

    package func changeStamp() async -> Int? { await access.activity.changeStamp() }

    package func identity() async throws(BlobStoreError) -> NodeID? {
        // An earlier medium may have left a call behind.
        if layout.withLock({ $0 == nil }) { try? await delay.wait { $0?.cause != .busy } }
        return try await run("look for a store in", .look) { [self] () throws(Errno) in
            access.activity.watch()
            guard let found = try find() else { return nil }
            let first = layout.withLock { known in
                known = known ?? found
                return known
            }
            guard first == found else { return nil }
            packs.use(found)
            access.realFolder.set(BlockDisk.resolved("\(place)/\(Self.folderName)"))
            access.watchdog.use(deviceNamed: found.device)
            return found.node
        }
    }

    package func fileSystemID() async throws(BlobStoreError) -> String? {
        try await run("identify the file system in", .look) { [place] () throws(Errno) in try FileSystemID.at(place) }
    }

    /// Runs other blocking work on the disk under its deadline.
    package func inspect<Value: Sendable>(_ body: @escaping @Sendable () throws -> Value) async throws -> Value {
        try await access.threads.run { Result(catching: body) }.get()
    }

    /// The same for work that is not worth waiting for a busy disk; nil then.
    package func glance<Value: Sendable>(_ body: @escaping @Sendable () -> Value?) async throws -> Value? {
        guard delay.value == nil else { return nil }
        return try await SystemTime().limit(MediumDeadline.busy) { try await self.inspect(body) } ?? nil
    }

    package func writeObstacle() async -> String? {
        do {
            return try await access.threads.with(.look).run { [folder] in
                guard faccessat(AT_FDCWD, folder, W_OK | X_OK, AT_EACCESS) != 0 else { return nil }
                switch errno {
                case EROFS: return "\(folder) \(WriteObstacle.readOnlyMount)"
                case EACCES, EPERM: return "the node's user may not write to \(folder)"
                default: return "\(folder): \(Errno(errno, "access").message)"
                }
            }
        } catch { return error.description }
    }

    package func requireEmpty() async throws(BlobStoreError) {
        let names = try await names(in: ".")
        // What an interrupted `create` leaves.
        guard names.contains(where: { $0 != StoreKeyFile.name && $0 != "heads" && !$0.hasPrefix(".tmp-") }) else {
            return
        }
        throw BlobStoreError(.failed, "\(folder) is not empty, and has no \"format\" file; move it aside")
    }

    package func create(_ id: NodeID, keyFile: [UInt8]) async throws(BlobStoreError) {
        try await run("create a store in", .write) { [place, folder] () throws(Errno) in
            let parent = try FileDescriptor.open(Array(place.utf8), O_RDONLY | O_DIRECTORY)
            try Self.make(Self.folderName, in: parent)
            let root = try FileDescriptor.open(Array(folder.utf8), O_RDONLY | O_DIRECTORY | O_NOFOLLOW)
            try AtomicFile.write(keyFile, to: Array("\(folder)/\(StoreKeyFile.name)".utf8), permissions: 0o600)
            for name in [BlobMarker.name, BlobMarker.copyName] {
                try BlobMarker.write(StoreID(id.value), in: root, at: Array(folder.utf8), as: name)
            }
        }
    }

    /// Takes back `create`, unless the store has been used since.
    package func undoCreation() async {
        try? await access.threads.forWrites.run { [place, folder] in
            guard let parent = try? FileDescriptor.open(Array(place.utf8), O_RDONLY | O_DIRECTORY) else { return }
            // The trial of a new store leaves that folder empty.
            let heads = try? FileDescriptor.open(Array("\(folder)/heads".utf8), O_RDONLY | O_DIRECTORY).names()
            guard heads?.allSatisfy(SystemEntry.matches(bytes:)) ?? !FileAccess.exists(folder + "/heads") else {
                return
            }
            try? Self.removeOwn(Array(Self.folderName.utf8), in: parent)
        }
    }

    /// The folder may have been there before, with a NAS's recycle bin in it. That stays, and so do the folders above it.
    private static func removeOwn(_ name: [UInt8], in parent: FileDescriptor) throws(Errno) {
        let folder = try parent.openForReading(name, O_DIRECTORY)
        for entry in try folder.names() where !SystemEntry.matches(bytes: entry) {
            do { try folder.unlink(entry) } catch  where error.code == EISDIR { try removeOwn(entry, in: folder) }
        }
        do { try parent.removeDirectory(name) } catch  where error.code == ENOTEMPTY {}
    }

    package func room() async throws(BlobStoreError) -> DiskRoom? {
        try await run("measure the free space in", .look) { [place] () throws(Errno) in
            let room = try FileDescriptor.open(Array(place.utf8), O_RDONLY | O_DIRECTORY).room()
            return DiskRoom(freeBytes: room.free, totalBytes: room.total)
        }
    }

    package func read(_ name: String) async throws(BlobStoreError) -> [UInt8]? {
        try await inStore("read \(name) in") { (folder) throws(Errno) in
            try AtomicFile.read(Array("\(folder)/\(name)".utf8), sizeMax: Self.fileMax)
        }
    }

    package func write(_ bytes: [UInt8], as name: String) async throws(BlobStoreError) {
        try await inStore("write \(name) in", .write) { (folder) throws(Errno) in
            if let slash = name.firstIndex(of: "/") {
                try Self.make(String(name[..<slash]), in: .open(Array(folder.utf8), O_RDONLY | O_DIRECTORY))
            }
            try AtomicFile.write(bytes, to: Array("\(folder)/\(name)".utf8), permissions: 0o600)
        }
    }

    package func remove(_ name: String) async throws(BlobStoreError) {
        try await inStore("remove \(name) in", .write) { (folder) throws(Errno) in
            _ = try AtomicFile.remove(Array("\(folder)/\(name)".utf8))
        }
    }

    package func names(in subfolder: String) async throws(BlobStoreError) -> [String] {
        try await inStore(subfolder == "." ? "list" : "list \(subfolder) in") { (folder) throws(Errno) in
            do throws(Errno) {
                let directory = try FileDescriptor.open(Array("\(folder)/\(subfolder)".utf8), O_RDONLY | O_DIRECTORY)
                return try directory.names().map { String(decoding: $0, as: UTF8.self) }.filter {
                    !SystemEntry.matches($0)
                }
            } catch  where error.code == ENOENT {
                return []
            }
        }
    }

    package func rest() -> Bool { packs.rest() }

    package func close() { packs.close() }

    /// Looks before and after, so that another disk in the same place is not taken for this one.
    private func inStore<Value: Sendable>(
        _ verb: String, _ kind: DiskWatchdog.Access = .read, _ body: @escaping @Sendable (String) throws(Errno) -> Value
    ) async throws(BlobStoreError) -> Value {
        let known = layout.withLock { $0 }
        let value: Value? = try await run(verb, kind) { [self] () throws(Errno) in
            guard !packs.isClosed, try isStill(known) else { return nil }
            let value = try body(folder)
            return try isStill(known) ? value : nil
        }
        guard let value else { throw BlobStoreError(.absent, "the store is no longer in \(place)") }
        return value
    }

    private func run<Value: Sendable>(
        _ verb: String, _ kind: DiskWatchdog.Access = .read, _ body: @escaping @Sendable () throws(Errno) -> Value
    ) async throws(BlobStoreError) -> Value {
        try await access.threads.with(kind).run { [place] () throws(BlobStoreError) in
            do throws(Errno) { return try body() } catch {
                let kind: BlobStoreError.Kind = error.isFull ? .full : error.code == EFBIG ? .tooLarge : .failed
                let reason =
                    error.code == EMEDIUMTYPE ? "its \"format\" file is damaged or from a later version" : "\(error)"
                throw BlobStoreError(kind, "cannot \(verb) \(place): \(reason)", cause: error.cause)
            }
        }
    }

    private func isStill(_ known: Layout?) throws(Errno) -> Bool {
        guard let known else { return true }
        return try find() == known
    }

    private func find() throws(Errno) -> Layout? {
        do throws(Errno) {
            if let store = try Self.store(in: "\(place)/\(Self.folderName)") { return store }
            // As a bucket that was copied to a disk.
            if try Self.exists("\(place)/heads"), try Self.exists("\(place)/\(StoreKeyFile.name)") {
                return try Self.store(in: place)
            }
            return try Self.export(in: "\(place)/quloud")
        } catch {
            // A disk that is pulled out stays mounted.
            guard BlockDisk.hasVanished(under: place) else { throw error }
            return nil
        }
    }

    private static func store(in folder: String) throws(Errno) -> Layout? {
        guard let root = try directory(folder), let marker = try BlobMarker.read(in: root) else { return nil }
        return Layout(
            folder: folder, packs: folder, marker: marker, node: NodeID(marker.value),
            mount: try mount(of: root, folder), device: BlockDisk.mount(holding: folder)?.source)
    }

    private static func export(in folder: String) throws(Errno) -> Layout? {
        guard let root = try directory(folder + "/blobs"), let marker = try BlobMarker.read(in: root),
            let key = try AtomicFile.read(Array("\(folder)/\(StoreKeyFile.plainName)".utf8), sizeMax: 4096),
            let secret = StoreKeyFile.secret(inPlain: key), let keys = try? NodeKeys(secret: secret)
        else { return nil }
        return Layout(
            folder: folder, packs: folder + "/blobs", marker: marker, node: keys.id, mount: try mount(of: root, folder),
            device: BlockDisk.mount(holding: folder)?.source)
    }

    /// exFAT has no lasting inode numbers, and the kernel reuses the ids of devices and mounts.
    private static func mount(of root: FileDescriptor, _ folder: String) throws(Errno) -> [UInt64] {
        let status = try root.status()
        let kind = try FileSystemKind(of: root)
        let inode = [.ext4, .xfs, .btrfs, .zfs].contains(kind) ? status.inode : 0
        guard let mount = BlockDisk.mount(holding: folder) else { return [status.device, inode] }
        return [status.device, inode, UInt64(clamping: mount.id), BlockDisk.attachment(of: mount.source) ?? 0]
    }

    /// An error does not mean that it is missing.
    private static func exists(_ path: String) throws(Errno) -> Bool {
        var status = stat()
        if stat(path, &status) == 0 { return true }
        let error = Errno(errno, "stat")
        guard error.code == ENOENT || error.code == ENOTDIR else { throw error }
        return false
    }

    static func directory(_ path: String) throws(Errno) -> FileDescriptor? {
        do { return try .open(Array(path.utf8), O_RDONLY | O_DIRECTORY) } catch
            where error.code == ENOENT || error.code == ENOTDIR
        {
            return nil
        }
    }

    private static func make(_ name: String, in parent: FileDescriptor) throws(Errno) {
        do { try parent.makeDirectory(Array(name.utf8), mode: 0o700) } catch  where error.code == EEXIST { return }
        try parent.sync()
    }
}
