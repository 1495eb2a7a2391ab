import CSQLite

extension Database {
    /// Writes the database at `path`, as it is at this moment, into a new file. Whoever works with it goes on meanwhile.
    package static func copy(_ path: String, to copy: String) throws(DatabaseError) {
        let (source, sourceHandle) = try plain(path, SQLITE_OPEN_READONLY)
        let (target, targetHandle) = try plain(copy, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE)
        defer { withExtendedLifetime((source, target)) {} }
        source.setBusyTimeout(milliseconds: Options().busyTimeoutMilliseconds)
        let code = copyPages(of: sourceHandle, to: targetHandle)
        guard code == SQLITE_OK else {
            throw DatabaseError(code: code, handle: targetHandle, operation: "copy", path: path)
        }
    }

    /// In one step: what is written between two steps would have SQLite begin anew.
    private static func copyPages(of source: OpaquePointer, to target: OpaquePointer) -> Int32 {
        guard let backup = sqlite3_backup_init(target, "main", source, "main") else { return sqlite3_errcode(target) }
        let code = sqlite3_backup_step(backup, -1)
        let finished = sqlite3_backup_finish(backup)
        return code == SQLITE_DONE ? finished : code
    }

    /// Opens a file and sets nothing up.
    static func plain(_ path: String, _ flags: Int32) throws(DatabaseError) -> (Database, OpaquePointer) {
        var pointer: OpaquePointer?
        let code = sqlite3_open_v2(path, &pointer, flags | SQLITE_OPEN_NOMUTEX | SQLITE_OPEN_EXRESCODE, nil)
        guard let pointer else { throw DatabaseError(.failed, "cannot open database \(path): out of memory") }
        let database = Database(handle: pointer, path: path)
        // The error reads what SQLite says of the handle, which the database closes when it goes.
        defer { withExtendedLifetime(database) {} }
        guard code == SQLITE_OK else {
            throw DatabaseError(code: code, handle: pointer, operation: "open", path: path)
        }
        return (database, pointer)
    }
}
