import CSQLite
import Glibc
package import QuloudCore
import QuloudSystem

/// Copies a database that a program may be writing to, and checks copies.
///
/// SQLite's locks belong to a process and end when any descriptor of the file is closed in it. So a process that does this opens the file
/// nowhere else meanwhile.
package enum DatabaseDuplicate {
    /// How long SQLite waits for a writer before the files are looked at.
    private static let turn: Duration = .seconds(2)

    /// Makes `target`, a new file.
    /// - Parameter patience: how long to wait for a writer that does not let go of the database.
    package static func make(
        of source: SystemPath, at target: String, patience: Duration
    ) throws(DatabaseCopyError) {
        quloud_sqlite_distrusts(source.map(CChar.init(bitPattern:)) + [0])
        try checkRoom(for: source, at: target)
        let end = ContinuousClock.now + patience
        while true {
            do throws(DatabaseCopyError) {
                return try copyOnce(source, target, min(turn, patience))
            } catch  where error.kind == .busy && ContinuousClock.now < end {
                usleep(100_000)
            }
        }
    }

    private static func copyOnce(
        _ source: SystemPath, _ target: String, _ turn: Duration
    ) throws(DatabaseCopyError) {
        var isLocked = false
        if !lacksIndex(source) {
            removeCopy(target)
            do throws(DatabaseCopyError) {
                return try copy(source, target, turn)
            } catch  where error.kind == .busy || error.kind == .failed {
                // Browsers let nobody in as long as they run. And SQLite cannot read what a crash left half written, unless it may write
                // beside it. To try that may have changed the times of the journal.
                isLocked = error.kind == .busy
                usleep(50_000)
            }
        }
        removeCopy(target)
        try copyAtRest(source, target, isLocked: isLocked)
    }

    /// Whether SQLite would make a log and its index beside the database, and leave them there: a program of another user could write to
    /// it no more.
    private static func lacksIndex(_ source: SystemPath) -> Bool {
        guard let file = try? FileDescriptor.openForReading(withoutLinks: source),
            (try? JournalFormat.usesLog(file)) == true
        else { return false }
        do throws(Errno) {
            _ = try FileDescriptor.openForReading(withoutLinks: source + Array("-shm".utf8))
            return false
        } catch {
            return error.code == ENOENT
        }
    }

    private static func removeCopy(_ target: String) {
        for ending in ["", "-wal", "-shm", "-journal"] { unlink(target + ending) }
    }

    /// Bounds what a database that is made to harm can take from the machine. Only for a process that does nothing else.
    package static func limitProcess(for source: SystemPath) {
        sqlite3_hard_heap_limit64(256 << 20)
        signal(SIGXFSZ, SIG_IGN)
        let size = size(of: source) ?? 0
        // Ten times what a slow machine needs. Then the process ends by a signal.
        for (resource, most) in [(RLIMIT_FSIZE, room(for: size)), (RLIMIT_CPU, 10 + size >> 23)] {
            var limit = rlimit(rlim_cur: rlim_t(most), rlim_max: rlim_t(most + 5))
            setrlimit(__rlimit_resource_t(resource.rawValue), &limit)
        }
    }

    /// With what was written and is not in the database yet.
    private static func size(of source: SystemPath) -> Int64? {
        guard let file = try? FileDescriptor.openForReading(withoutLinks: source),
            let size = try? file.status().size
        else { return nil }
        let log = try? FileDescriptor.openForReading(withoutLinks: source + Array("-wal".utf8)).status()
        return min(size, 1 << 60) + min(log?.size ?? 0, 1 << 60)
    }

    private static func room(for size: Int64) -> Int64 { size + size / 8 + 64 << 20 }

    /// Reads the files themselves while SQLite knows of a reader: several times as fast as page by page, so that others wait less.
    private static func copy(
        _ source: SystemPath, _ target: String, _ patience: Duration
    ) throws(DatabaseCopyError) {
        let reader = try Connection(source, SQLITE_OPEN_READONLY | SQLITE_OPEN_NOFOLLOW, patience: patience)
        try reader.run("BEGIN; PRAGMA user_version")
        defer { try? reader.run("COMMIT") }
        let hasLog = try reader.read(at: 18, count: 2).contains(2)
        do throws(Errno) {
            let copy = try FileDescriptor.open(Array(target.utf8), O_WRONLY | O_CREAT | O_EXCL, mode: 0o600)
            try copyBytes(to: copy) { offset throws(Errno) in
                do throws(DatabaseCopyError) {
                    return try reader.read(at: offset, count: chunkSize)
                } catch {
                    throw Errno(EIO, "read")
                }
            }
            if hasLog { try copyLog(of: source, to: target, patience) }
        } catch {
            throw Self.error(error)
        }
        if hasLog { try finish(target) }
    }

    /// As long as somebody reads, only what is in the log already gets into the database, so that all of the log on top of a copy that was made
    /// meanwhile is a state that was. Programs may begin the log anew: then what was read of it does not belong together.
    /// (https://www.sqlite.org/walformat.html)
    private static func copyLog(
        of source: SystemPath, to target: String, _ patience: Duration
    ) throws(Errno) {
        let end = ContinuousClock.now + patience
        while true {
            let log: FileDescriptor
            do throws(Errno) {
                log = try FileDescriptor.openForReading(withoutLinks: source + Array("-wal".utf8))
            } catch {
                if error.code == ENOENT { return }
                throw error
            }
            let header = try log.read(at: 0, count: 32)
            let copy = try FileDescriptor.open(
                Array((target + "-wal").utf8), O_WRONLY | O_CREAT | O_TRUNC, mode: 0o600)
            try copyBytes(to: copy) { offset throws(Errno) in try log.read(at: offset, count: chunkSize) }
            if try log.read(at: 0, count: 32) == header { return }
            guard .now < end else { throw Errno(EBUSY, "copy") }
        }
    }

    /// Has SQLite write what the log of a copy has into the copy, and undo what a journal says is half written.
    private static func finish(_ target: String) throws(DatabaseCopyError) {
        try refuseForeignJournal(of: target)
        let copy = try Connection(Array(target.utf8), SQLITE_OPEN_READWRITE)
        // Whoever finds it after a crash throws it away.
        try copy.run("PRAGMA synchronous = OFF; PRAGMA user_version; PRAGMA wal_checkpoint(TRUNCATE)")
    }

    private static func refuseForeignJournal(of target: String) throws(DatabaseCopyError) {
        do throws(Errno) {
            let journal = try FileDescriptor.open(Array((target + "-journal").utf8), O_RDONLY)
            guard try JournalFormat.namesAnotherFile(journal: journal) else { return }
        } catch {
            if error.code == ENOENT { return }
            throw Self.error(error)
        }
        throw DatabaseCopyError(
            .busy, "it has an unfinished multi-database transaction; open it with its application first")
    }

    private static let chunkSize = 1 << 20

    /// - Parameter read: what is at an offset, `chunkSize` bytes but at the end.
    private static func copyBytes(
        to copy: FileDescriptor, from read: (Int64) throws(Errno) -> [UInt8]
    ) throws(Errno) {
        var offset: Int64 = 0
        while true {
            let bytes = try read(offset)
            try copy.write(bytes, from: 0, count: bytes.count, at: offset)
            offset += Int64(bytes.count)
            if bytes.count < chunkSize { return }
        }
    }

    /// Copies the file and what lies beside it, and lets SQLite finish there what was interrupted. Counts only if nobody wrote meanwhile: then
    /// the files are what a power cut would have left.
    /// - Parameter isLocked: somebody has a transaction open, or nearly. Programs that keep their journal in memory have nothing beside the database
    ///   that could undo it.
    private static func copyAtRest(
        _ source: SystemPath, _ target: String, isLocked: Bool
    ) throws(DatabaseCopyError) {
        do throws(Errno) {
            var files: [String: (file: FileDescriptor, before: FileStatus)] = [:]
            for ending in ["", "-wal", "-journal"] {
                let file: FileDescriptor
                do throws(Errno) {
                    file = try FileDescriptor.openForReading(withoutLinks: source + Array(ending.utf8))
                } catch  where error.code == ENOENT && !ending.isEmpty {
                    continue
                }
                let before = try file.status()
                guard before.kind == .file else { throw Errno(EINVAL, "copy") }
                // What is written again within a tick of the clock gets the same times.
                guard before.isOlderThanTick else { throw Errno(EBUSY, "copy") }
                files[ending] = (file, before)
                let copy = try FileDescriptor.open(
                    Array((target + ending).utf8), O_WRONLY | O_CREAT | O_EXCL, mode: 0o600)
                try copyBytes(to: copy) { offset throws(Errno) in
                    guard try file.status() == before else { throw Errno(EBUSY, "copy") }
                    return try file.read(at: offset, count: chunkSize)
                }
            }
            if isLocked, try !canBeUndone(files.mapValues(\.file)) { throw Errno(EBUSY, "copy") }
            for (file, before) in files.values where try file.status() != before { throw Errno(EBUSY, "copy") }
        } catch {
            throw Self.error(error)
        }
        try finish(target)
    }

    /// - Parameter files: by their endings.
    private static func canBeUndone(_ files: [String: FileDescriptor]) throws(Errno) -> Bool {
        guard let database = files[""] else { return false }
        if try JournalFormat.usesLog(database) { return files["-wal"] != nil }
        guard let journal = files["-journal"] else { return false }
        return try JournalFormat.isInUse(journal: journal, of: database)
    }

    private static func error(_ error: Errno) -> DatabaseCopyError {
        DatabaseCopyError(error.code == EBUSY ? .busy : error.isFull ? .full : .failed, "\(error)")
    }

    private static func checkRoom(for source: SystemPath, at target: String) throws(DatabaseCopyError) {
        let folder = target.lastIndex(of: "/").map { String(target[...$0]) } ?? "."
        guard let size = size(of: source),
            let room = try? FileDescriptor.open(Array(folder.utf8), O_RDONLY | O_DIRECTORY).room()
        else { return }
        guard room.free > Self.room(for: size) else {
            throw DatabaseCopyError(.full, "not enough space in \(folder) for a copy of \(size) bytes")
        }
    }
}

extension FileStatus {
    /// Whether whatever writes to the file now changes its times. Some file systems count whole seconds, or two.
    fileprivate var isOlderThanTick: Bool {
        var now = timespec()
        clock_gettime(CLOCK_REALTIME, &now)
        let isCoarse = modifiedNanoseconds == 0 && changedNanoseconds == 0
        let newest = max(
            Double(modifiedSeconds) + Double(modifiedNanoseconds) / 1e9,
            Double(changedSeconds) + Double(changedNanoseconds) / 1e9)
        let age = Double(now.tv_sec) + Double(now.tv_nsec) / 1e9 - newest
        // What lies in the future says nothing about its age.
        return age < 0 || age > (isCoarse ? 2 : 0.02)
    }
}
