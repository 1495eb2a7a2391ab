internal import QuloudCore

/// How nodes lie in rows.
enum NodeRows {
    static func node(_ row: Row) throws(DatabaseError) -> KnownNode {
        KnownNode(id: try row.id(0), agreementKey: try row.id(1), label: row.text(2), lastSeen: row.time(3))
    }

    static func key(of node: NodeID, _ database: Database) throws(DatabaseError) -> Int64? {
        try database.first("SELECT key FROM nodes WHERE id = ?", .id(node)) { $0.integer(0) }
    }

    static func id(of key: Int64, _ database: Database) throws(DatabaseError) -> NodeID {
        let id = try database.first("SELECT id FROM nodes WHERE key = ?", .integer(key)) {
            (row) throws(DatabaseError) in
            try row.id(0, as: NodeID.self)
        }
        guard let id else { throw DatabaseError(.damaged, "database \(database.path): a replica has no node") }
        return id
    }

    static func learn(_ node: KnownNode, _ database: Database) throws(DatabaseError) {
        try database.run(
            """
            INSERT INTO nodes (id, agreement_key, label, last_seen) VALUES (?, ?, ?, ?)
            ON CONFLICT (id) DO UPDATE SET agreement_key = excluded.agreement_key, label = excluded.label,
                last_seen = max(last_seen, excluded.last_seen)
            """, .id(node.id), .id(node.agreementKey), .text(node.label), .time(node.lastSeen))
    }

    /// Of own stores, by node key.
    static func roles(_ database: Database) throws(DatabaseError) -> [Int64: StoreRole] {
        let rows = try database.rows("SELECT key, store FROM nodes WHERE store > 0") { ($0.integer(0), $0.int(1)) }
        return rows.reduce(into: [:]) { $0[$1.0] = StoreRole(rawValue: $1.1) }
    }
}
