package import QuloudCore

extension SQLiteOwnerCatalog {
    package func widenReach(of chunks: [ChunkID], to reach: Reach) throws(CatalogError) {
        // Without a row, every chunk goes everywhere.
        guard try first("SELECT 1 FROM reaches LIMIT 1", map: { _ in true }) == true else { return }
        try changeReach(of: chunks) { $0.union(reach) }
    }

    package func setReach(of chunks: [ChunkID], to reach: Reach) throws(CatalogError) {
        try changeReach(of: chunks) { _ in reach }
    }

    private func changeReach(of chunks: [ChunkID], _ change: (Reach) -> Reach) throws(CatalogError) {
        try write { (database) throws(DatabaseError) in
            var numbers = ChunkNumbers(of: chunks, in: database)
            for chunk in chunks {
                if let number = try numbers.number(of: chunk) { try ReachRows.change(number, database, change) }
            }
        }
    }
}

/// The rows of `reaches` and `reach_copies`; see `Schema.reaches`.
enum ReachRows {
    /// In a query of `chunks`: the text that `reach(_:)` reads.
    static let column = "iif(chunks.reach, (SELECT tags FROM reaches WHERE key = chunks.reach), '')"

    static func reach(_ text: String) -> Reach {
        text.isEmpty ? .everywhere : Reach(tags: text.split(separator: "\n").map(String.init))
    }

    /// Adds the row if there is none.
    static func key(of reach: Reach, _ database: Database) throws(DatabaseError) -> Int64 {
        guard reach != .everywhere else { return 0 }
        let tags = Value.text(reach.tags.joined(separator: "\n"))
        if let key = try database.first("SELECT key FROM reaches WHERE tags = ?", tags, map: { $0.integer(0) }) {
            return key
        }
        let count = try database.first("SELECT count(*) FROM reaches") { $0.integer(0) } ?? 0
        let key = reach.includesMembers ? count + 1 : -count - 1
        try database.run("INSERT INTO reaches (key, tags) VALUES (?, ?)", .integer(key), tags)
        return key
    }

    /// Does nothing for the number of a piece.
    static func change(_ number: Int64, _ database: Database, _ change: (Reach) -> Reach) throws(DatabaseError) {
        let old = try database.first("SELECT reach, \(column) FROM chunks WHERE number = ?", .integer(number)) {
            (key: $0.integer(0), reach: reach($0.text(1)))
        }
        guard let old, case let wanted = change(old.reach), wanted != old.reach else { return }
        let new = try key(of: wanted, database)
        let stores = try database.rows(
            """
            SELECT node FROM replica_rows WHERE block = ?1 >> 6 AND state <= 1 AND mask >> (?1 & 63) & 1
                AND (SELECT store FROM nodes WHERE key = node)
            """, .integer(number)
        ) { $0.integer(0) }
        for store in stores {
            try count(-1, of: old.key, at: store, database)
            try count(1, of: new, at: store, database)
        }
        try database.run("UPDATE chunks SET reach = ? WHERE number = ?", .integer(new), .integer(number))
    }

    /// A store has gained or lost sound copies of chunks with this reach.
    static func count(_ copies: Int, of reach: Int64, at store: Int64, _ database: Database) throws(DatabaseError) {
        guard reach != 0, copies != 0 else { return }
        try database.run(
            "INSERT INTO reach_copies VALUES (?1, ?2, ?3) ON CONFLICT (reach, node) DO UPDATE SET sound = sound + ?3",
            .integer(reach), .integer(store), .integer(copies))
    }

    static func summaries(_ database: Database) throws(DatabaseError) -> [Reach: ReachSummary] {
        var summaries: [Reach: ReachSummary] = [:]
        let rows = try database.rows("SELECT key, tags, placed FROM reaches WHERE placed > 0") {
            (key: $0.integer(0), reach: reach($0.text(1)), placed: $0.int(2))
        }
        for row in rows {
            let copies = try database.rows(
                "SELECT id, sound FROM reach_copies JOIN nodes ON key = node WHERE reach = ? AND sound > 0",
                .integer(row.key)
            ) { (copy) throws(DatabaseError) in (try copy.id(0) as NodeID, copy.int(1)) }
            summaries[row.reach] = ReachSummary(chunks: row.placed, soundCopies: Dictionary(copies) { $1 })
        }
        return summaries
    }
}

extension Schema {
    // A chunk's `reach` is 0 for everywhere, which takes one byte of its row, or else a key of `reaches`. The key is
    // negative if the reach is without the members. No row is ever deleted. `placed` counts the placed chunks that have
    // the reach, and `sound` their copies in one own store that are valid or unproved.
    static let reaches = """
        CREATE TABLE reaches (key INTEGER PRIMARY KEY, tags TEXT NOT NULL UNIQUE, placed INTEGER NOT NULL DEFAULT 0) STRICT;
        CREATE TABLE reach_copies (
            reach INTEGER NOT NULL,
            node INTEGER NOT NULL,
            sound INTEGER NOT NULL,
            PRIMARY KEY (reach, node)
        ) STRICT, WITHOUT ROWID;
        CREATE TRIGGER reach_changed AFTER UPDATE OF placed, reach ON chunks WHEN old.reach OR new.reach BEGIN
            UPDATE reaches SET placed = reaches.placed - old.placed WHERE key = old.reach;
            UPDATE reaches SET placed = reaches.placed + new.placed WHERE key = new.reach;
        END;
        CREATE TRIGGER reach_left AFTER DELETE ON chunks WHEN old.reach BEGIN
            UPDATE reaches SET placed = reaches.placed - old.placed WHERE key = old.reach;
        END;

        """

    /// `CatalogChunk.isBelowQuorum` of a row of `chunks`, such as "new.".
    static func isBelowQuorum(_ row: String = "") -> String {
        "iif(\(row)reach < 0, \(row)live < max(\(row)needed, 1) AND \(row)kept = 0, \(row)live < \(row)quorum)"
    }
}
