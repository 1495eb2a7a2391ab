package import QuloudCore

extension SQLiteOwnerCatalog {
    package func silences() throws(CatalogError) -> [NodeID: Silence] {
        try dictionary(
            "SELECT id, silent, owes_proof, missed_at FROM nodes WHERE missed_at IS NOT NULL"
        ) { (row) throws(DatabaseError) in (try row.id(0) as NodeID, ReplicaRows.silence(row, from: 1)) }
    }

    @discardableResult
    package func missed(
        _ missed: [MissedAnswer], at moment: Timestamp
    ) throws(CatalogError) -> [NodeID: Silence] {
        try write { (database) throws(DatabaseError) in
            var now: [NodeID: Silence] = [:]
            for one in missed {
                try database.run(
                    """
                    UPDATE nodes SET silent = silent + ?2, owes_proof = max(owes_proof, ?3), missed_at = ?4 WHERE id = ?1
                    """,
                    .id(one.node), .integer(max(0, one.span.wholeMilliseconds)), .integer(one.owesProof ? 1 : 0),
                    .time(moment))
                now[one.node] = try database.first(
                    "SELECT silent, owes_proof, missed_at FROM nodes WHERE id = ?", .id(one.node)
                ) { ReplicaRows.silence($0, from: 0) }
            }
            return now
        }
    }

    package func answered(_ nodes: [NodeID], challenge: Bool) throws(CatalogError) {
        try write { (database) throws(DatabaseError) in
            for node in nodes {
                try database.run(
                    """
                    UPDATE nodes SET silent = 0, owes_proof = 0, missed_at = NULL
                    WHERE id = ? AND missed_at IS NOT NULL AND owes_proof <= ?
                    """, .id(node), .integer(challenge ? 1 : 0))
            }
        }
    }

    package func giveUp(
        _ node: NodeID, silentFor least: Duration, at moment: Timestamp, limit: Int
    ) throws(CatalogError) -> Int {
        try write { (database) throws(DatabaseError) in
            try database.run(
                """
                UPDATE replicas SET state = 3, state_at = ?3, detail = ?4 WHERE (chunk, node) IN (
                    SELECT r.chunk, r.node FROM nodes n
                    CROSS JOIN replicas r INDEXED BY replicas_by_node ON r.node = n.key
                    WHERE n.id = ?1 AND n.missed_at IS NOT NULL AND n.silent >= ?2 AND r.state <= 2 LIMIT ?5)
                """,
                .id(node), .integer(least.wholeMilliseconds), .time(moment),
                .integer(Int64(LossReason.silent.rawValue)), .integer(max(limit, 0)))
            return database.changedRows
        }
    }
}

extension ReplicaRows {
    /// From the columns `silent`, `owes_proof`, `missed_at`.
    static func silence(_ row: Row, from column: Int32) -> Silence {
        Silence(
            lasting: .milliseconds(row.integer(column)), owesProof: row.int(column + 1) == 1,
            missedAt: row.optionalTime(column + 2))
    }
}
