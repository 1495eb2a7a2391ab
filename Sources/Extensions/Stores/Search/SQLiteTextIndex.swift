import QuloudCore
import QuloudSQLite
import QuloudSearch
import QuloudSystem

/// Texts in an SQLite database, found by its full-text search (FTS5, https://www.sqlite.org/fts5.html).
package actor SQLiteTextIndex: TextIndex {
    private nonisolated let executor: any SerialExecutor
    package nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }
    private var database: Database?

    private init(_ executor: any SerialExecutor) { self.executor = executor }

    /// Opens the index at `path`, or makes it, readable by its owner alone.
    package static func open(at path: String) async throws(CatalogError) -> SQLiteTextIndex {
        let index = SQLiteTextIndex(SerialQueueExecutor(label: "quloud.texts"))
        try await index.start(path)
        return index
    }

    private func start(_ path: String) throws(CatalogError) {
        do throws(DatabaseError) {
            database = try Database.open(at: path, schema: .texts)
        } catch {
            throw CatalogError(error)
        }
    }

    private func using<Value>(_ body: (Database) throws(DatabaseError) -> Value) throws(CatalogError) -> Value {
        guard let database else { throw CatalogError(.failed, "the search index is closed") }
        do throws(DatabaseError) { return try body(database) } catch { throw CatalogError(error) }
    }

    package func close() throws(CatalogError) {
        guard let database else { return }
        self.database = nil
        do throws(DatabaseError) { try database.close() } catch { throw CatalogError(error) }
    }

    package func contents() throws(CatalogError) -> [String: String] {
        let rows = try using { (database) throws(DatabaseError) in
            try database.rows("SELECT path, content FROM files") { (row) throws(DatabaseError) in
                (row.text(0), row.text(1))
            }
        }
        return Dictionary(rows, uniquingKeysWith: { $1 })
    }

    package func put(_ parts: [String], of path: String, content: String) throws(CatalogError) {
        try using { (database) throws(DatabaseError) in
            try database.transaction { () throws(DatabaseError) in
                try database.run(
                    "DELETE FROM passages WHERE rowid IN (SELECT passage FROM parts WHERE path = ?)", .text(path))
                try database.run("DELETE FROM parts WHERE path = ?", .text(path))
                try database.run("DELETE FROM files WHERE path = ?", .text(path))
                guard !parts.isEmpty else { return }
                try database.run("INSERT INTO files (path, content) VALUES (?, ?)", .text(path), .text(content))
                for part in parts {
                    try database.run("INSERT INTO passages (text) VALUES (?)", .text(part))
                    try database.run(
                        "INSERT INTO parts (passage, path) VALUES (last_insert_rowid(), ?)", .text(path))
                }
            }
        }
    }

    package func passages(about words: [String], limit: Int) throws(CatalogError) -> [Passage] {
        // Quoted, a word is a word and no operator.
        let query = words.map { "\"\($0.filter { $0 != "\"" })\"" }.joined(separator: " OR ")
        guard !words.isEmpty else { return [] }
        return try using { (database) throws(DatabaseError) in
            try database.rows(
                """
                SELECT parts.path, passages.text FROM passages JOIN parts ON parts.passage = passages.rowid
                WHERE passages MATCH ? ORDER BY rank LIMIT ?
                """, .text(query), .integer(limit)
            ) { (row) throws(DatabaseError) in Passage(path: row.text(0), text: row.text(1)) }
        }
    }
}

extension Schema {
    /// What `SQLiteTextIndex` keeps.
    package static let texts = Schema(name: "search index", applicationID: 0x514C_5458, migrations: [tables])

    private static let tables = """
        CREATE TABLE files (path TEXT PRIMARY KEY, content TEXT NOT NULL) STRICT, WITHOUT ROWID;
        CREATE TABLE parts (passage INTEGER PRIMARY KEY, path TEXT NOT NULL) STRICT;
        CREATE INDEX parts_by_path ON parts (path);
        CREATE VIRTUAL TABLE passages USING fts5 (text, tokenize = 'unicode61 remove_diacritics 2');
        """
}
