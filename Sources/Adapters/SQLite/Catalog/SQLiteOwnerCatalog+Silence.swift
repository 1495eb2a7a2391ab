package import QuloudCore

extension SQLiteOwnerCatalog {
    package func silences() throws(CatalogError) -> [NodeID: Silence] {
        try dictionary(
            "SELECT id, silent, owes_proof, missed_at FROM nodes WHERE missed_at IS NOT NULL"
        ) { (row) throws(DatabaseError) in (try row.id(0) as NodeID, NodeRows.silence(row, from: 1)) }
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
                ) { NodeRows.silence($0, from: 0) }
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
            var (reader, edit) = (ReplicaReader(database), ReplicaEdit(database))
            guard let key = try NodeRows.key(of: node, database) else { return 0 }
            let page = try reader.page(
                """
                replica_rows INDEXED BY rows_by_node WHERE state <= 2
                    AND node = (SELECT key FROM nodes WHERE key = ?1 AND missed_at IS NOT NULL AND silent >= ?2) ORDER BY block
                """, [.integer(key), .integer(least.wholeMilliseconds)], limit: limit)
            for (number, replica) in page {
                var standing = ReplicaRow.Standing(replica)
                standing.state = .lost(.silent, at: moment)
                try edit.set(number, at: key, to: standing)
            }
            try edit.finish()
            return page.count
        }
    }
}

extension NodeRows {
    /// From the columns `silent`, `owes_proof`, `missed_at`.
    static func silence(_ row: Row, from column: Int32) -> Silence {
        Silence(
            lasting: .milliseconds(row.integer(column)), owesProof: row.int(column + 1) == 1,
            missedAt: row.optionalTime(column + 2))
    }
}
