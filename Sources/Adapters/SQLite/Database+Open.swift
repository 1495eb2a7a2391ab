import CSQLite
import Glibc
import QuloudSystem

extension Database {
    /// How to open a database.
    package struct Options: Sendable {
        /// How long to wait for another process's lock.
        package var busyTimeoutMilliseconds: Int32 = 5000
        /// Memory for pages, in KiB.
        package var cacheKibibytes = 16 * 1024
        /// How many pages the log may have before it is written back into the file.
        package var checkpointPages = 1000
        /// What a large transaction made the log grow beyond so much is given back.
        package var logBytesKept = 64 << 20
        package init() {}

        /// For small transactions: the log keeps its room on the disk, which a holder has promised to others.
        package static var withShortLog: Options {
            var options = Options()
            (options.checkpointPages, options.logBytesKept) = (250, 1 << 20)
            return options
        }
    }

    /// Opens the database at `path` for writing, makes it if it is not there, and brings it to the newest format.
    ///
    /// Throws `.foreign` for another program's database, `.newerFormat` for a later version's, `.damaged` for no database.
    package static func open(
        at path: String, schema: Schema, options: Options = Options()
    ) throws(DatabaseError) -> Database {
        try createPrivately(path)
        try syncFolder(of: path)
        let (database, _) = try plain(path, SQLITE_OPEN_READWRITE)
        try database.configure(options)
        try database.check(schema)
        try database.useWriteAheadLog(options)
        // Makes the log, if it is not there.
        _ = try database.formatVersion()
        try syncFolder(of: path)
        try database.migrate(to: schema)
        return database
    }

    /// A new database that never touches a disk.
    package static func inMemory(schema: Schema) throws(DatabaseError) -> Database {
        var pointer: OpaquePointer?
        let code = sqlite3_open_v2(":memory:", &pointer, SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX, nil)
        let database = pointer.map { Database(handle: $0, path: ":memory:") }
        guard let database, code == SQLITE_OK else {
            throw DatabaseError(.failed, "cannot create a \(schema.name) in memory")
        }
        try database.configure(Options())
        for step in schema.steps { try database.script(step.sql, operation: "create") }
        return database
    }

    /// SQLite gives its log and index files the mode of the database, so it is enough to make that one private. A file that
    /// is already there is left alone: closing a descriptor of it would drop SQLite's own locks on it.
    static func createPrivately(_ path: String) throws(DatabaseError) {
        let descriptor = Glibc.open(path, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW, 0o600)
        guard descriptor >= 0 else {
            guard errno != EEXIST else { return }
            let code = errno
            let kind: DatabaseError.Kind = [ENOSPC, EDQUOT].contains(code) ? .full : .failed
            throw DatabaseError(kind, "cannot create database \(path): \(String(cString: strerror(code)))")
        }
        Glibc.close(descriptor)
    }

    /// Makes the names of database or log durable. SQLite syncs the folder, too, but overlooks it when that fails, so this
    /// has to come first.
    static func syncFolder(of path: String) throws(DatabaseError) {
        let parent = path.lastIndex(of: "/").map { String(path[...$0]) } ?? "."
        do {
            try FileDescriptor.open(Array(parent.utf8), O_RDONLY | O_DIRECTORY).sync()
        } catch {
            throw DatabaseError(error.isFull ? .full : .failed, "cannot sync the folder of database \(path): \(error)")
        }
    }

    private func configure(_ options: Options) throws(DatabaseError) {
        setBusyTimeout(milliseconds: options.busyTimeoutMilliseconds)
        try configure(SQLITE_DBCONFIG_DEFENSIVE, on: true)
        try configure(SQLITE_DBCONFIG_DQS_DML, on: false)
        try configure(SQLITE_DBCONFIG_DQS_DDL, on: false)
        try script(
            """
            PRAGMA trusted_schema = OFF;
            PRAGMA cell_size_check = ON;
            PRAGMA mmap_size = 0;
            PRAGMA temp_store = MEMORY;
            PRAGMA foreign_keys = ON;
            PRAGMA cache_size = -\(options.cacheKibibytes);
            """, operation: "configure")
    }

    /// Refuses what is not ours before anything is written.
    private func check(_ schema: Schema) throws(DatabaseError) {
        let id = try first("PRAGMA application_id") { $0.integer(0) } ?? 0
        let isEmpty = try first("SELECT count(*) FROM sqlite_schema") { $0.integer(0) == 0 } ?? true
        guard id == Int64(schema.applicationID) || (id == 0 && isEmpty) else {
            throw DatabaseError(.foreign, "cannot open database \(path): not a Quloud \(schema.name)")
        }
        try checkFormat(schema)
    }

    private func useWriteAheadLog(_ options: Options) throws(DatabaseError) {
        // To the statement's end, not to its first row: only there it tells whether the file was changed. A file that was not
        // goes on with a rollback journal, whose removal no sync makes durable: a power cut would undo the last commit.
        let mode = try rows("PRAGMA journal_mode = WAL") { $0.text(0) }.last ?? "none"
        guard mode == "wal" else {
            throw DatabaseError(
                .failed,
                "cannot open database \(path): the file system does not support WAL mode (journal mode: \(mode))"
            )
        }
        // NORMAL would lose the last commits at a power cut.
        try script(
            """
            PRAGMA synchronous = FULL;
            PRAGMA wal_autocheckpoint = \(options.checkpointPages);
            PRAGMA journal_size_limit = \(options.logBytesKept);
            """, operation: "configure")
    }

    /// Reads every page and compares what they say of each other; throws `.damaged` with the first contradictions.
    ///
    /// `quick_check` would take a twelfth of the time, and find a wrong page of an index sound on which every change then fails.
    package func checkIntegrity() throws(DatabaseError) {
        var findings = try rows("PRAGMA integrity_check(5)") { $0.text(0) }
        // SQLite checks only its own indexes. A schema that keeps one in a table checks it with this view.
        let hasView = try first("SELECT 1 FROM sqlite_schema WHERE name = 'contradictions'") { _ in true }
        if findings == ["ok"], hasView == true {
            let found = try rows("SELECT finding FROM contradictions LIMIT 5") { $0.text(0) }
            if !found.isEmpty { findings = found }
        }
        guard findings == ["ok"] else {
            noteDamage()
            throw DatabaseError(.damaged, "database \(path) is damaged: \(findings.joined(separator: "; "))")
        }
    }
}
