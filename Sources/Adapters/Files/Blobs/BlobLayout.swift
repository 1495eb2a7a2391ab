import Glibc
import QuloudCore
import QuloudSystem

/// The directories of a blob store, all made when it is made, and kept open:
/// `00` … `ff` for the packs, by the first byte of their names; `tmp`, which older versions wrote to; `quarantine`.
///
/// Everything is done relative to these descriptors. What takes the place of the directory later, such as the mount point of a
/// volume that went away, is never looked at and never written to.
struct BlobLayout: Sendable {
    let id: StoreID
    let root: FileDescriptor
    /// 256, by first byte.
    let shards: [FileDescriptor]
    let quarantine: FileDescriptor

    /// Opens the store in a directory, and removes what an earlier process left in `tmp`.
    ///
    /// - Parameter expected: the store that belongs there: nothing else is accepted, and nothing written before that is sure.
    ///   `nil` takes any, and makes one where there is none.
    /// - Throws: `StoreRefusal`; `Errno`, with `EMEDIUMTYPE` when the directory has another format.
    static func open(_ path: SystemPath, expecting expected: StoreID?, watchdog: DiskWatchdog?) throws -> BlobLayout {
        let root: FileDescriptor
        let known: StoreID?
        if let expected {
            (root, known) = (try find(path, expected), expected)
        } else {
            root = try openMakingDirectories(path)
            known = try BlobMarker.read(in: root)
        }
        if known != nil, try !root.isWritable { throw StoreRefusal(path.text, expecting: expected, .readOnly) }
        return try complete(root, at: path, known, watchdog)
    }

    /// Opens a store without writing to it. A directory that a copy has left out counts as empty.
    static func read(_ path: SystemPath, expecting expected: StoreID, watchdog: DiskWatchdog?) throws -> BlobLayout {
        let root = try find(path, expected)
        func directory(_ name: [UInt8]) throws(Errno) -> FileDescriptor {
            watchdog?.noteProgress(of: .read)
            do { return try root.open(name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW) } catch
                where error.code == ENOENT || error.code == ENOTDIR
            {
                return root
            }
        }
        return BlobLayout(
            id: expected, root: root, shards: try (0...UInt8.max).map { try directory(hex($0)) },
            quarantine: try directory(Array("quarantine".utf8)))
    }

    /// What `open` would say, without changing anything.
    static func inspect(_ path: SystemPath, expecting expected: StoreID) throws {
        guard try find(path, expected).isWritable else {
            throw StoreRefusal(path.text, expecting: expected, .readOnly)
        }
    }

    private static func find(_ path: SystemPath, _ expected: StoreID) throws -> FileDescriptor {
        let root: FileDescriptor
        do throws(Errno) {
            root = try FileDescriptor.open(path.forSystem, O_RDONLY | O_DIRECTORY)
        } catch {
            guard error.code == ENOENT else { throw error }
            throw StoreRefusal(path.text, expecting: expected, .missing)
        }
        guard let found = try BlobMarker.read(in: root) else {
            let isEmpty = try root.names().allSatisfy(SystemEntry.matches(bytes:))
            throw StoreRefusal(path.text, expecting: expected, isEmpty ? .empty : .unmarked)
        }
        guard found == expected else { throw StoreRefusal(path.text, expecting: expected, .foreign(found)) }
        return root
    }

    /// Makes what is missing, durably.
    private static func complete(
        _ root: FileDescriptor, at path: SystemPath, _ known: StoreID?, _ watchdog: DiskWatchdog?
    ) throws -> BlobLayout {
        // Without the marker a directory may be there and yet not be durable.
        var changed = known == nil
        let names = (0...UInt8.max).map(hex) + [Array("tmp".utf8), Array("quarantine".utf8)]
        var directories: [FileDescriptor] = []
        for name in names {
            directories.append(try directory(name, in: root, &changed))
            watchdog?.noteProgress(of: .write)
        }
        // A name that an earlier process gave and could not make durable is seen from now on, and may be vouched for.
        for directory in directories {
            try directory.sync()
            watchdog?.noteProgress(of: .write)
        }
        if changed { try root.sync() }
        guard let id = known ?? BlobMarker.draw() else { throw Errno(EIO, "generate the store id") }
        if try !BlobMarker.isCurrent(in: root) { try BlobMarker.write(id, in: root, at: path) }
        try clear(directories[256])
        return BlobLayout(
            id: id, root: root, shards: Array(directories[..<256]), quarantine: directories[257])
    }

    private static func clear(_ temporary: FileDescriptor) throws(Errno) {
        for name in try temporary.names() where !SystemEntry.matches(bytes: name) {
            // No version has made a folder there.
            do { try temporary.unlink(name) } catch  where error.code == EISDIR {}
        }
    }

    /// Whether these are still the directories of the store: asked when a call fails strangely, before that is believed.
    func isPresent(_ directory: FileDescriptor? = nil) -> Bool {
        guard (try? BlobMarker.read(in: root)) == id else { return false }
        guard let directory else { return true }
        return ((try? directory.status().links) ?? 0) > 0
    }

    /// Whether `read` has found all directories, so that it may be written to.
    var isComplete: Bool { !(shards + [quarantine]).contains { $0.number == root.number } }

    /// Why the marker cannot be read; nil if it can, or is not there.
    var markerError: Errno? {
        do { _ = try BlobMarker.read(in: root) } catch { return error }
        return nil
    }

    private static func directory(
        _ name: [UInt8], in root: FileDescriptor, _ changed: inout Bool
    ) throws(Errno) -> FileDescriptor {
        let flags = O_RDONLY | O_DIRECTORY | O_NOFOLLOW
        do {
            return try root.open(name, flags)
        } catch  where error.code == ENOENT {
            try root.makeDirectory(name, mode: 0o700)
            changed = true
            return try root.open(name, flags)
        }
    }

    private static func hex(_ byte: UInt8) -> [UInt8] {
        let digits = String(byte, radix: 16)
        return Array((byte < 16 ? "0" + digits : digits).utf8)
    }
}

/// Where a pack lies.
struct PackPath: Sendable {
    /// Index of the shard directory.
    let shard: Int
    /// 64 hexadecimal digits.
    let name: [UInt8]

    init(_ pack: PackID) {
        let digits = pack.description
        name = Array(digits.utf8)
        shard = Int(digits.prefix(2), radix: 16) ?? 0
    }
}
