import Glibc
internal import QuloudCore
import QuloudSystem

extension Database {
    func formatVersion() throws(DatabaseError) -> Int { try first("PRAGMA user_version") { $0.int(0) } ?? 0 }

    /// Refuses a format from which no steps lead on.
    func checkFormat(_ schema: Schema) throws(DatabaseError) {
        let format = try formatVersion()
        guard format > 0, !schema.steps.contains(where: { $0.format == format }) else { return }
        guard format > schema.format else {
            throw DatabaseError(.foreign, "cannot open database \(path): it is a \(schema.name) from Quloud 0.1")
        }
        let writer = (try? first("SELECT version FROM written_by") { $0.text(0) }) ?? "(a later version)"
        throw DatabaseError(
            .newerFormat,
            "cannot open database \(path): quloud \(writer) wrote this \(schema.name) in format \(format), but quloud "
                + "\(ProgramVersion.text) only reads formats up to \(schema.format)"
        )
    }

    /// Leaves a copy in the old format, then changes the database in one transaction. Whenever it is interrupted, the
    /// database is either as it was or migrated, and a copy under its final name is whole.
    func migrate(to schema: Schema) throws(DatabaseError) {
        guard try formatVersion() < schema.format else { return }
        // Debian's SQLite zeroes the pages of a dropped table, and would keep them all in memory to undo that.
        let erases = try first("PRAGMA secure_delete") { $0.int(0) } == 1
        if erases { try script("PRAGMA secure_delete = FAST", operation: "migrate") }
        defer { if erases { try? script("PRAGMA secure_delete = ON", operation: "migrate") } }
        try transaction { () throws(DatabaseError) in
            // Another process may have been faster. From here on it has to wait.
            let format = try formatVersion()
            guard format < schema.format else { return }
            if format > 0 {
                try requireSpace(toMigrate: schema)
                try keepCopy(of: schema, format: format)
            }
            for step in schema.steps where step.format > format { try script(step.sql, operation: "migrate") }
            try script(
                "PRAGMA application_id = \(schema.applicationID); PRAGMA user_version = \(schema.format);",
                operation: "migrate")
            // Older versions name the one that they would need. No first format has this table.
            guard schema.format > 1 else { return }
            try script(
                "CREATE TABLE IF NOT EXISTS written_by (version TEXT NOT NULL) STRICT; DELETE FROM written_by;",
                operation: "migrate")
            try run("INSERT INTO written_by VALUES (?)", .text(ProgramVersion.text))
        }
    }

    /// A migration needs the database's size three times: for the copy, the new tables, and their log.
    private func requireSpace(toMigrate schema: Schema) throws(DatabaseError) {
        let folder = path.lastIndex(of: "/").map { String(path[...$0]) } ?? "."
        let pages = try first("PRAGMA page_count") { $0.integer(0) } ?? 0
        let needed = 3 * pages * (try first("PRAGMA page_size") { $0.integer(0) } ?? 0)
        // Without an answer, the migration itself finds out, and changes nothing if it fails.
        guard let free = try? FileDescriptor.open(Array(folder.utf8), O_RDONLY | O_DIRECTORY).room().free, free < needed
        else { return }
        throw DatabaseError(
            .full,
            "the \(schema.name) was not migrated to format \(schema.format): that needs \(Wording.bytes(needed)) of free "
                + "space in \(folder), which has \(Wording.bytes(free))")
    }

    private func keepCopy(of schema: Schema, format: Int) throws(DatabaseError) {
        let copy = "\(path).format-\(format)"
        let partial = copy + ".partial"
        func remove(_ path: String) { for suffix in ["-wal", "-shm", "-journal", ""] { unlink(path + suffix) } }
        remove(partial)
        do throws(DatabaseError) {
            try Self.createPrivately(partial)
            try Self.copy(path, to: partial)
            // The log of an earlier copy must not be taken for this one's.
            for suffix in ["-wal", "-shm"] { unlink(copy + suffix) }
            guard rename(partial, copy) == 0 else {
                throw DatabaseError(errno == ENOSPC ? .full : .failed, String(cString: strerror(errno)))
            }
            try Self.syncFolder(of: copy)
        } catch {
            remove(partial)
            throw DatabaseError(
                error.kind,
                "the \(schema.name) was not migrated to format \(schema.format), because it could not be copied to "
                    + "\(copy) first: \(error)")
        }
    }
}
