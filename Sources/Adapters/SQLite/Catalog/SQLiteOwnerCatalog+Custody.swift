package import QuloudCore
import QuloudCrypto

extension SQLiteOwnerCatalog: CustodyCatalog {
    package func propose(_ entries: [CustodyEntry]) throws(CatalogError) {
        try write { (database) throws(DatabaseError) in
            try Self.propose(entries, database)
        }
    }

    private static func propose(_ entries: [CustodyEntry], _ database: Database) throws(DatabaseError) {
        for entry in entries {
            let bytes = entry.encoded
            try database.run(
                """
                INSERT OR IGNORE INTO custody_proposals (hash, entry)
                SELECT ?1, ?2 WHERE NOT EXISTS (SELECT 1 FROM custody_leaves WHERE hash = ?1)
                """, .bytes32(MerkleHash.leaf(bytes)), .blob(bytes))
        }
    }

    package func proposals(limit: Int) throws(CatalogError) -> [CustodyProposal] {
        try rows(
            "SELECT number, entry FROM custody_proposals ORDER BY number LIMIT ?", .integer(max(limit, 0))
        ) { (row) throws(DatabaseError) in
            guard let entry = try? CustodyEntry(encoded: row.bytes(1)) else { throw row.malformed(1) }
            return CustodyProposal(number: row.bits(0), entry: entry)
        }
    }

    package func custody() throws(CatalogError) -> CustodyBook {
        try first("SELECT log, checkpoint, missing_from, missing_to, is_learnt FROM custody") {
            (row) throws(DatabaseError) in
            guard let log = try? CustodyLog(encoded: row.bytes(0)), row.bits(2) <= row.bits(3) else {
                throw row.malformed(0)
            }
            return CustodyBook(
                log: log, checkpoint: row.bytes(1), missing: row.bits(2)..<row.bits(3), isLearnt: row.int(4) != 0)
        } ?? CustodyBook()
    }

    package func leaves(from index: UInt64, limit: Int) throws(CatalogError) -> [CustodyLeaf] {
        try rows(
            """
            SELECT number, entry, hash, kind, subject FROM custody_leaves WHERE number >= ? ORDER BY number LIMIT ?
            """, .position(index), .integer(max(limit, 0)), map: Self.leaf)
    }

    package func leaves(
        of kind: CustodyKind, about subject: String, from index: UInt64, limit: Int
    ) throws(CatalogError) -> [CustodyLeaf] {
        try rows(
            """
            SELECT number, entry, hash, kind, subject FROM custody_leaves
            WHERE kind = ? AND subject = ? AND number >= ? ORDER BY number LIMIT ?
            """, .integer(Int(kind.rawValue)), .text(subject), .position(index), .integer(max(limit, 0)),
            map: Self.leaf)
    }

    package func lastLeaf(of kind: CustodyKind, about subject: String) throws(CatalogError) -> CustodyLeaf? {
        try first(
            """
            SELECT number, entry, hash, kind, subject FROM custody_leaves
            WHERE kind = ? AND subject = ? ORDER BY number DESC LIMIT 1
            """, .integer(Int(kind.rawValue)), .text(subject), map: Self.leaf)
    }

    /// From one to the next, however many entries there are about each.
    package func subjects(of kind: CustodyKind) throws(CatalogError) -> [String] {
        try rows(
            """
            WITH RECURSIVE found (subject) AS (
                SELECT min(subject) FROM custody_leaves WHERE kind = ?1
                UNION ALL
                SELECT (SELECT min(subject) FROM custody_leaves WHERE kind = ?1 AND subject > found.subject)
                FROM found WHERE found.subject IS NOT NULL
            )
            SELECT subject FROM found WHERE subject IS NOT NULL
            """, .integer(Int(kind.rawValue))
        ) { $0.text(0) }
    }

    package func hashes(of nodes: [MerkleNode]) throws(CatalogError) -> [MerkleNode: Bytes32] {
        try read { (database) throws(DatabaseError) in
            var found: [MerkleNode: Bytes32] = [:]
            for node in nodes {
                found[node] =
                    if node.level == 0 {
                        try database.first(
                            "SELECT hash FROM custody_leaves WHERE number = ?", .position(node.index), map: Self.hash)
                    } else {
                        try database.first(
                            "SELECT hash FROM custody_nodes WHERE level = ? AND number = ?", .integer(node.level),
                            .position(node.index), map: Self.hash)
                    }
            }
            return found
        }
    }

    package func learn(_ leaves: [CustodyLeaf], nodes: [MerkleNode: Bytes32]) throws(CatalogError) {
        try write { (database) throws(DatabaseError) in
            try Self.keep(leaves, nodes, database)
            guard let last = leaves.last else { return }
            try database.run(
                "UPDATE custody SET missing_from = min(max(missing_from, ?), missing_to)", .position(last.index + 1))
        }
    }

    package func noteCustodyLearnt() throws(CatalogError) {
        try change("UPDATE custody SET missing_from = 0, missing_to = 0, is_learnt = 1")
    }

    static func append(_ addition: CustodyAddition, _ database: Database) throws(DatabaseError) {
        try keep(addition.leaves, addition.nodes, database)
        try database.run(
            """
            INSERT INTO custody (only, log, checkpoint) VALUES (1, ?, ?)
            ON CONFLICT (only) DO UPDATE SET log = excluded.log, checkpoint = excluded.checkpoint
            """, .blob(addition.log.encoded), .blob(addition.checkpoint))
        if let last = addition.proposal {
            try database.run("DELETE FROM custody_proposals WHERE number <= ?", .position(last))
        }
        try propose(addition.waiting, database)
    }

    /// What is proposed stays so.
    static func begin(with addition: CustodyAddition, _ database: Database) throws(DatabaseError) {
        let known = Value.position(addition.known)
        try database.run("DELETE FROM custody")
        try database.run("DELETE FROM custody_leaves WHERE number >= ?", known)
        try database.run("DELETE FROM custody_nodes WHERE (number + 1) << level > ?", known)
        try append(addition, database)
        let first = addition.leaves.first?.index ?? addition.log.size
        try database.run(
            "UPDATE custody SET missing_from = ?, missing_to = ?, is_learnt = 0", known, .position(first))
    }

    private static func keep(
        _ leaves: [CustodyLeaf], _ nodes: [MerkleNode: Bytes32], _ database: Database
    ) throws(DatabaseError) {
        for leaf in leaves {
            try database.run(
                "INSERT OR REPLACE INTO custody_leaves (number, kind, subject, hash, entry) VALUES (?, ?, ?, ?, ?)",
                .position(leaf.index), .integer(Int(leaf.kind)), .text(leaf.subject), .bytes32(leaf.hash),
                .blob(leaf.bytes))
        }
        for (node, hash) in nodes where node.level > 0 {
            try database.run(
                "INSERT OR REPLACE INTO custody_nodes (level, number, hash) VALUES (?, ?, ?)", .integer(node.level),
                .position(node.index), .bytes32(hash))
        }
    }

    private static func leaf(_ row: Row) throws(DatabaseError) -> CustodyLeaf {
        CustodyLeaf(
            index: row.bits(0), bytes: row.bytes(1), hash: Bytes32(row.bytes(2)) ?? Bytes32(),
            kind: UInt8(clamping: row.integer(3)), subject: row.text(4))
    }

    private static func hash(_ row: Row) -> Bytes32 { Bytes32(row.bytes(0)) ?? Bytes32() }
}

extension Value {
    /// Of an entry, a subtree or a proposal: nobody has as many as would be cut off.
    fileprivate static func position(_ number: UInt64) -> Value { .integer(Int64(clamping: number)) }
}
