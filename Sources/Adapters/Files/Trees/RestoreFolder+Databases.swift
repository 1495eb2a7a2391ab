import Glibc
import QuloudCore
import QuloudSystem

extension RestoreFolder {
    /// What SQLite keeps beside a database. It writes a log that it finds there into the database, also into another version of it, which that one
    /// does not survive; and whoever has the old one open goes on writing to its log.
    struct DatabaseLogs {
        fileprivate var logs: [(name: [UInt8], status: FileStatus)] = []
        fileprivate let index: [UInt8]
    }

    /// To be asked for before a database gets its name: what comes later belongs to it.
    func logs(of name: [UInt8], in directory: FileDescriptor) -> DatabaseLogs {
        var found = DatabaseLogs(index: name + Array("-shm".utf8))
        for log in Self.logEndings.map({ name + Array($0.utf8) }) {
            // What this restore brought belongs to it, too.
            guard let status = try? directory.status(of: log), status.kind == .file, !isRestored(status) else {
                continue
            }
            found.logs.append((log, status))
        }
        return found
    }

    /// - Returns: what is to be told of it.
    func setAside(_ found: DatabaseLogs, in directory: FileDescriptor) -> [String] {
        guard !found.logs.isEmpty else { return [] }
        var notes: [String] = []
        if isInUse(found.index, in: directory) {
            notes.append("a program is still using the previous database; restart that program")
        }
        try? directory.unlink(found.index)
        for (log, status) in found.logs where (try? directory.status(of: log))?.inode == status.inode {
            if status.size == 0, (try? directory.unlink(log)) != nil { continue }
            // An earlier restore may have set one aside under that name.
            let names = (1...1000).lazy.map { log + Array((".before-restore" + ($0 > 1 ? ".\($0)" : "")).utf8) }
            if let other = names.first(where: { (try? directory.status(of: $0)) == nil }),
                (try? directory.rename(log, in: directory, to: other)) != nil
            {
                notes.append("renamed the existing \(PathText.text(log)) to \(PathText.text(other))")
            } else {
                notes.append("delete \(PathText.text(log)) before opening the database, or SQLite will apply it")
            }
        }
        return notes
    }

    /// The same of a database that was there already, as it was saved. Where nothing is to be replaced, what programs have written since stays.
    func setAsideLogs(ofKept name: [UInt8], in directory: FileDescriptor) -> [String] {
        let found = logs(of: name, in: directory)
        // Whoever has it open would go on with the log, in the same file.
        let isInUse = isInUse(found.index, in: directory)
        guard !overwrite || isInUse else { return setAside(found, in: directory) }
        let hint =
            overwrite
            ? "stop the program that has the database open, then restore again" : "use --overwrite to move it aside"
        return found.logs.filter { $0.status.size > 0 }.map {
            "\(PathText.text($0.name)) contains changes made after the backup (\(hint))"
        }
    }

    private static let logEndings = ["-wal", "-journal"]

    static func isLog(_ name: [UInt8]) -> Bool { logEndings.contains { name.hasSuffix($0.utf8) } }

    /// Whoever has a database with a write-ahead log open has a lock on its index. (https://www.sqlite.org/walformat.html)
    func isInUse(_ index: [UInt8], in directory: FileDescriptor) -> Bool {
        guard let file = try? directory.open(index, O_RDWR | O_NOFOLLOW | O_NONBLOCK) else { return false }
        return file.isLockedByOthers(at: 128)
    }
}

extension [UInt8] {
    fileprivate func hasSuffix(_ end: some Collection<UInt8>) -> Bool {
        count >= end.count && self[(count - end.count)...].elementsEqual(end)
    }
}
