import QuloudCore
import QuloudSQLite
import QuloudSearch
import QuloudSystem

/// Texts in an SQLite database, found by its full-text search (FTS5, https://www.sqlite.org/fts5.html).
package actor SQLiteTextIndex: TextIndex {
    private nonisolated let executor: any SerialExecutor = SerialQueueExecutor(label: "quloud.texts")
    package nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }

    private var database: Database?

    private init() {}

    /// Opens the index at `path`, or makes it, readable by its owner alone.
    /// - Parameter path: nil for an index in memory.
    package static func open(at path: String?) async throws(CatalogError) -> SQLiteTextIndex {
        let index = SQLiteTextIndex()
        try await index.start(path)
        return index
    }

    private func start(_ path: String?) throws(CatalogError) {
        do throws(DatabaseError) {
            database =
                if let path { try Database.open(at: path, schema: .texts) } else {
                    try Database.inMemory(schema: .texts)
                }
            _ = try database?.first("PRAGMA secure_delete = ON") { $0.int(0) }
        } catch {
            throw CatalogError(error)
        }
    }

    private func using<Result>(_ body: (Database) throws -> Result) throws(CatalogError) -> Result {
        guard let database else { throw CatalogError(.failed, "the search index is closed") }
        do {
            return try body(database)
        } catch {
            throw (error as? DatabaseError).map { CatalogError($0) } ?? CatalogError(.failed, "\(error)")
        }
    }

    package func close() throws(CatalogError) {
        guard let database else { return }
        self.database = nil
        do throws(DatabaseError) { try database.close() } catch { throw CatalogError(error) }
    }

    // MARK: Files

    package func stamps() throws(CatalogError) -> [String: String] {
        Dictionary(try using { try $0.rows("SELECT path, content FROM files") { ($0.text(0), $0.text(1)) } }) { $1 }
    }

    package func put(_ files: [IndexedFile]) throws(CatalogError) {
        try using { database in
            try database.transaction { () throws(DatabaseError) in
                for file in files { try Self.put(file, in: database) }
            }
        }
    }

    package func erase(_ isErased: @Sendable (_ path: String) -> Bool) throws(CatalogError) {
        let files = try stamps().keys.filter(isErased).map { IndexedFile($0, stamp: "", .removed) }
        try using { database in
            let asked = try database.rows("SELECT number, files FROM history") { ($0.int(0), $0.text(1)) }
            let affected = asked.filter { $1.split(separator: "\n").map(String.init).contains(where: isErased) }
            try database.transaction { () throws(DatabaseError) in
                for file in files { try Self.put(file, in: database) }
                for (number, _) in affected {
                    try database.run("DELETE FROM history WHERE number = ?", .integer(number))
                }
                // FTS5 only marks deleted words until it merges its segments.
                try database.run("INSERT INTO words (words) VALUES ('optimize')")
                try database.run("DELETE FROM settings WHERE name = ?", .text(IndexSetting.hasOldWords.rawValue))
            }
        }
    }

    private static func put(_ file: IndexedFile, in database: Database) throws(DatabaseError) {
        let path = Value.text(file.path)
        try database.run(
            "INSERT OR IGNORE INTO settings (name, value) SELECT ?, 'yes' FROM parts WHERE path = ? LIMIT 1",
            .text(IndexSetting.hasOldWords.rawValue), path)
        try database.run("DELETE FROM words WHERE rowid IN (SELECT passage FROM parts WHERE path = ?)", path)
        for table in ["parts", "documents", "files"] { try database.run("DELETE FROM \(table) WHERE path = ?", path) }
        var reason = Value.null
        switch file.content {
        case .removed: return
        case .skipped(let text): reason = .text(text)
        case .document(let bytes):
            try database.run("INSERT INTO documents (path, bytes) VALUES (?, ?)", path, .blob(bytes))
        case .passages(let parts):
            // A file's name often says what its first passage is about.
            var title = "\(file.path.split(separator: "/").last ?? "")\n"
            for part in parts {
                try database.run("INSERT INTO parts (path, text) VALUES (?, ?)", path, .text(part))
                try database.run(
                    "INSERT INTO words (rowid, text) VALUES (last_insert_rowid(), ?)",
                    .text(Keywords.spaced(title + part)))
                title = ""
            }
        }
        try database.run("INSERT INTO files (path, content, skipped) VALUES (?, ?, ?)", path, .text(file.stamp), reason)
    }

    package func documents(limit: Int, bytes: Int) throws(CatalogError) -> [(
        path: String, stamp: String, bytes: [UInt8]
    )] {
        let query = """
            SELECT path, content, bytes FROM documents JOIN files USING (path)
            WHERE documents.path > ? ORDER BY documents.path LIMIT 1
            """
        var found: [(path: String, stamp: String, bytes: [UInt8])] = []
        var room = bytes
        while found.count < limit, room > 0 {
            let last = Value.text(found.last?.path ?? "")
            let next = try using { try $0.first(query, last) { ($0.text(0), $0.text(1), $0.bytes(2)) } }
            guard let next else { break }
            found.append(next)
            room -= next.2.count
        }
        return found
    }

    package func skipped() throws(CatalogError) -> [SkippedFile] {
        try using {
            try $0.rows("SELECT path, skipped FROM files WHERE skipped NOT NULL ORDER BY path") {
                SkippedFile(path: $0.text(0), reason: $0.text(1))
            }
        }
    }

    package func counts() throws(CatalogError) -> IndexCounts {
        let query = "SELECT count(DISTINCT path), count(*), (SELECT count(*) FROM vectors) FROM parts"
        return try using {
            try $0.first(query) { IndexCounts(files: $0.int(0), passages: $0.int(1), embedded: $0.int(2)) }
        }
            ?? IndexCounts(files: 0, passages: 0, embedded: 0)
    }

    // MARK: Searching

    package func matches(_ phrase: String) throws(CatalogError) -> [Int64: Double] {
        // Quoted, a word is a word and no operator.
        let query = Value.text("\"\(phrase.filter { $0 != "\"" })\"")
        let rows = try using {
            try $0.rows("SELECT rowid, -rank FROM words WHERE words MATCH ?", query) { ($0.integer(0), $0.double(1)) }
        }
        return Dictionary(rows) { $1 }
    }

    package func passages(_ ids: [Int64]) throws(CatalogError) -> [Passage] {
        try using { database in
            try ids.compactMap { id in
                try database.first("SELECT path, text FROM parts WHERE passage = ?", .integer(id)) {
                    Passage(path: $0.text(0), text: $0.text(1))
                }
            }
        }
    }

    package func unembedded(after id: Int64, limit: Int) throws(CatalogError) -> [(id: Int64, text: String)] {
        let query = """
            SELECT passage, text FROM parts WHERE passage > ? AND passage NOT IN (SELECT passage FROM vectors)
            ORDER BY passage LIMIT ?
            """
        return try using { try $0.rows(query, .integer(id), .integer(limit)) { (id: $0.integer(0), text: $0.text(1)) } }
    }

    package func put(vectors: [Int64: [[Float]]]) throws(CatalogError) {
        try using { database in
            try database.transaction { () throws(DatabaseError) in
                for (id, windows) in vectors {
                    let bytes = Array(windows.joined()).withUnsafeBytes { Array($0) }
                    try database.run(
                        "INSERT OR REPLACE INTO vectors (passage, floats) VALUES (?, ?)", .integer(id), .blob(bytes))
                }
            }
        }
    }

    package func removeVectors() throws(CatalogError) { try using { try $0.run("DELETE FROM vectors") } }

    package func similarities(to vector: [Float]) throws(CatalogError) -> [Int64: Double] {
        let rows = try using {
            try $0.rows("SELECT passage, floats FROM vectors") {
                ($0.integer(0), Self.greatestProduct($0.bytes(1), vector))
            }
        }
        return Dictionary(rows) { $1 }
    }

    private static func greatestProduct(_ bytes: [UInt8], _ vector: [Float]) -> Double {
        let size = max(vector.count, 1) * MemoryLayout<Float>.size
        return bytes.withUnsafeBytes { floats in
            var best: Float = -1
            for window in 0..<floats.count / size {
                var sum: Float = 0
                for (index, value) in vector.enumerated() {
                    sum +=
                        value
                        * floats.loadUnaligned(
                            fromByteOffset: window * size + index * MemoryLayout<Float>.size, as: Float.self)
                }
                best = max(best, sum)
            }
            return Double(best)
        }
    }

    // MARK: Settings and history

    package func setting(_ name: IndexSetting) throws(CatalogError) -> String? {
        try using { try $0.first("SELECT value FROM settings WHERE name = ?", .text(name.rawValue)) { $0.text(0) } }
    }

    package func set(_ name: IndexSetting, to value: String) throws(CatalogError) {
        try using {
            try $0.run(
                "INSERT OR REPLACE INTO settings (name, value) VALUES (?, ?)", .text(name.rawValue), .text(value))
        }
    }

    package func add(_ asked: AskedQuestion) throws(CatalogError) {
        try using {
            // Paths are quoted where they have a line break.
            try $0.run(
                "INSERT INTO history (at, question, answer, files) VALUES (?, ?, ?, ?)", .integer(asked.at),
                .text(asked.question), asked.answer.map(Value.text) ?? .null, .text(asked.files.joined(separator: "\n"))
            )
        }
    }

    package func history(last count: Int) throws(CatalogError) -> [AskedQuestion] {
        try using {
            try $0.rows("SELECT at, question, answer, files FROM history ORDER BY number DESC LIMIT ?", .integer(count))
            {
                AskedQuestion(
                    at: $0.integer(0), question: $0.text(1), answer: $0.isNull(2) ? nil : $0.text(2),
                    files: $0.text(3).split(separator: "\n").map(String.init))
            }
        }.reversed()
    }

    package func clearHistory() throws(CatalogError) {
        try using { try $0.run("DELETE FROM history") }
    }
}
