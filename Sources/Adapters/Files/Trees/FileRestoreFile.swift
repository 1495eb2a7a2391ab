import Glibc
import QuloudCore
import QuloudSystem
import Synchronization

/// What an interrupted restore left of a file, locked while it is held.
final class FilePart: SourceFile {
    let file: FileDescriptor
    let stamp: FileStamp
    private let pool: BlockingPool

    init(_ file: FileDescriptor, stamp: FileStamp, pool: BlockingPool) {
        self.file = file
        self.stamp = stamp
        self.pool = pool
    }

    func dataRanges() async throws(TreeError) -> [Range<Int64>] {
        try await pool.tree { [file, stamp] () throws(Errno) in try file.dataRanges(size: stamp.size) }
    }

    func read(at offset: Int64, count: Int, behind head: ArraySlice<UInt8>) async throws(TreeError) -> [UInt8] {
        try await pool.tree { [file] () throws(Errno) in try file.read(at: offset, count: count, behind: head) }
    }

    func currentStamp() async throws(TreeError) -> FileStamp {
        try await pool.tree { [file] () throws(Errno) in try file.status().stamp }
    }
}

/// A file being restored, mode 0600 until it is whole. A large one has a name that the next restore finds it by.
final class FileRestoreFile: RestoreFile {
    /// From this size on, what was written is kept when the restore is interrupted.
    static let partSizeMin: Int64 = 8 << 20

    private let folder: RestoreFolder
    private let pool: BlockingPool
    private let path: TreePath
    private let directory: FileDescriptor
    private let name: [UInt8]
    private let file: FileDescriptor
    private let temporary: [UInt8]?
    let isKept: Bool
    private let isFinished = Atomic(false)
    private let written = Atomic(0)
    /// Where the last byte written ends.
    private let end: Atomic<Int64>
    /// Nil where writes go through the page cache. A part is read while it is continued, so it has none.
    private let direct: DirectWriter?
    private static let stride = 8 << 20

    /// Blocks for a few calls.
    /// - Parameters:
    ///   - size: how large it will be; what is written of a large file is kept.
    ///   - part: what is there of it.
    ///   - early: whether a name that is taken is found out now, not only in the end.
    init(
        _ path: TreePath, size: Int64 = 0, continuing part: FilePart? = nil, in folder: RestoreFolder,
        pool: BlockingPool, early: Bool = true
    ) throws(TreeError) {
        let (directory, name) = try folder.place(path)
        if early { try folder.refuseTaken(name, in: directory) }
        do throws(Errno) {
            if let part {
                (file, temporary, isKept) = (part.file, RestoreNames.part(of: name), true)
                end = Atomic(part.stamp.size)
            } else if size >= Self.partSizeMin, let part = folder.openPart(of: name, in: directory, making: true) {
                try part.truncate(to: 0)
                (file, temporary, isKept) = (part, RestoreNames.part(of: name), true)
                end = Atomic(0)
            } else {
                (file, temporary) = try folder.stage(in: directory)
                isKept = false
                end = Atomic(0)
            }
        } catch {
            throw TreeError(error)
        }
        let kind = part == nil && size >= Self.partSizeMin ? try? FileSystemKind(of: file) : nil
        direct = kind?.bypassesCacheWell == true ? DirectWriter(file) : nil
        self.folder = folder
        self.pool = pool
        self.path = path
        self.directory = directory
        self.name = name
        if isKept { folder.keepPart(of: path) }
    }

    deinit {
        // If this fails, the next restore fetches those bytes again.
        if isKept, !isFinished.load(ordering: .relaxed) { try? direct?.flush(directly: false) }
        guard let temporary, !isFinished.load(ordering: .relaxed), !isKept else { return }
        try? directory.unlink(temporary)
    }

    func write(_ bytes: [UInt8], from start: Int, count: Int, at offset: Int64) async throws(TreeError) {
        try await pool.tree { [file, direct] () throws(Errno) in
            guard let direct else { return try file.write(bytes, from: start, count: count, at: offset) }
            try direct.write(bytes, from: start, count: count, at: offset)
        }
        if count > 0 { note(end: offset + Int64(count)) }
        let (before, now) = written.wrappingAdd(count, ordering: .relaxed)
        guard before / Self.stride != now / Self.stride else { return }
        // The disk works meanwhile, and the sync in the end has less to wait for.
        await pool.run { [file] in file.startWriting() }
    }

    func finish(size: Int64, attributes: EntryAttributes) async throws(TreeError) -> [String] {
        try await pool.run { () throws(TreeError) in try self.finishNow(size: size, attributes: attributes) }
    }

    /// Frees the name of a file that is whole, and of a database also those of its logs. Returns notes.
    typealias RoomMaker = (_ directory: FileDescriptor, FileStatus, _ isDatabase: Bool) throws(TreeError) -> [String]

    /// Blocking.
    func finishNow(size: Int64, attributes: EntryAttributes, makingRoom: RoomMaker? = nil) throws(TreeError) -> [String]
    {
        guard !isFinished.exchange(true, ordering: .relaxed) else {
            throw TreeError(.failed, "the file was already finished")
        }
        do throws(TreeError) {
            try TreeError.catching { () throws(Errno) in try direct?.flush() }
            try setSize(size)
            var notes = AttributeWriter.apply(attributes, to: .open(file))
            let start = size > 0 ? try? file.read(at: 0, count: DatabaseFormat.headerCount) : nil
            let isDatabase = start.map(DatabaseFormat.isDatabase) ?? false
            let logs = isDatabase && makingRoom == nil ? folder.logs(of: name, in: directory) : nil
            if temporary != nil { try flush() }
            if let makingRoom {
                let status = try TreeError.catching { () throws(Errno) in try file.status() }
                notes += try makingRoom(directory, status, isDatabase)
            }
            if let temporary {
                try folder.publish(temporary, as: name, in: directory)
            } else {
                try folder.publish(unnamed: file, as: name, in: directory)
            }
            if isKept { folder.forgetPart(of: path) }
            if folder.overwrite { folder.forget(path) }
            if let logs { notes += folder.setAside(logs, in: directory) }
            return notes
        } catch {
            if let temporary { try? directory.unlink(temporary) }
            throw error
        }
    }

    /// Network and FUSE file systems may store a file only when a descriptor is closed, and report a failure only there.
    /// Closing a duplicate finds that out before the file replaces anything, and keeps the lock.
    private func flush() throws(TreeError) {
        try TreeError.catching { () throws(Errno) in
            let duplicate = withExtendedLifetime(file) { fcntl(file.number, F_DUPFD_CLOEXEC, 0) }
            guard duplicate >= 0 else { throw Errno(errno, "duplicate") }
            try FileDescriptor(duplicate).close()
        }
    }

    private func setSize(_ size: Int64) throws(TreeError) {
        guard end.load(ordering: .relaxed) != size else { return }
        try TreeError.catching { () throws(Errno) in try file.truncate(to: size) }
    }

    /// Blocking.
    func writeNow(_ bytes: [UInt8], at offset: Int64 = 0) throws(TreeError) {
        try TreeError.catching { () throws(Errno) in
            guard let direct else { return try file.write(bytes, from: 0, count: bytes.count, at: offset) }
            try direct.write(bytes, from: 0, count: bytes.count, at: offset)
        }
        if !bytes.isEmpty { note(end: offset + Int64(bytes.count)) }
    }

    /// Blocking: everything that is in another file, with its holes.
    func copyNow(_ other: FileDescriptor, size: Int64) throws(TreeError) {
        try TreeError.catching { () throws(Errno) in
            for range in try other.dataRanges(size: size) {
                var offset = range.lowerBound
                while offset < range.upperBound {
                    let count = Int(min(1 << 20, range.upperBound - offset))
                    let bytes = try other.read(at: offset, count: count)
                    guard !bytes.isEmpty else { break }
                    try file.write(bytes, from: 0, count: bytes.count, at: offset)
                    offset += Int64(bytes.count)
                    note(end: offset)
                }
            }
        }
    }

    private func note(end offset: Int64) { end.max(offset, ordering: .relaxed) }
}
