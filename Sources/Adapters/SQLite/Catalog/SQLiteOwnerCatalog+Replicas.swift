package import QuloudCore

// Joins are written in the order in which they are to be done (CROSS JOIN), and indices by name: without statistics
// SQLite might else walk through all chunks. The triggers of the schema keep every count.
extension SQLiteOwnerCatalog: ReplicaCatalog {
    package func record(_ accepted: [AcceptedReplica]) throws(CatalogError) {
        try write { (database) throws(DatabaseError) in
            for one in accepted {
                try ReplicaRows.learn(one.node, database)
                let replica = one.replica
                try Self.forgetSurplus(besides: replica.id, database)
                guard try !Self.hasAnotherPiece(replica.id, database) else { continue }
                let state = ReplicaRows.values(of: replica.state)
                try database.run(
                    """
                    INSERT INTO replicas (chunk, node, ordinal, state, state_at, detail, since, proven_at, next_audit,
                        lease_until)
                    SELECT c.number, n.key, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10
                    FROM chunks c CROSS JOIN nodes n WHERE c.id = ?1 AND n.id = ?2
                    ON CONFLICT (chunk, node) DO UPDATE SET state = excluded.state, state_at = excluded.state_at,
                        detail = excluded.detail, since = excluded.since, proven_at = excluded.proven_at,
                        next_audit = excluded.next_audit, lease_until = excluded.lease_until
                    """,
                    .id(replica.chunk), .id(replica.node), ReplicaRows.ordinal(of: replica.chunk), state.state,
                    state.at,
                    state.detail, .time(replica.since), .time(replica.provenAt), .time(replica.nextAudit),
                    .time(replica.leaseUntil))
                try database.run(
                    "DELETE FROM releases WHERE id = ? AND node = (SELECT key FROM nodes WHERE id = ?)",
                    .id(replica.chunk), .id(replica.node))
            }
        }
    }

    @discardableResult
    package func apply(_ changes: [ReplicaChange]) throws(CatalogError) -> [Replica] {
        try write { (database) throws(DatabaseError) in
            var changed: [Replica] = []
            for change in changes {
                let row = try database.first(
                    """
                    SELECT \(ReplicaRows.columns) FROM chunks c CROSS JOIN nodes n
                    CROSS JOIN replicas r ON r.chunk = c.number AND r.node = n.key WHERE c.id = ? AND n.id = ?
                    """, .id(change.chunk), .id(change.node), map: ReplicaRows.replica)
                guard let row, let after = change.applied(to: row) else { continue }
                if !row.state.counts, after.state.counts, try Self.hasAnotherPiece(row.id, database) { continue }
                try Self.write(after, database)
                changed.append(after)
            }
            return changed
        }
    }

    /// Whether the node counts for another piece of the same chunk.
    private static func hasAnotherPiece(_ copy: ReplicaID, _ database: Database) throws(DatabaseError) -> Bool {
        try database.first(
            """
            SELECT 1 FROM chunks c CROSS JOIN chunks s ON s.whole = c.whole AND s.number <> c.number
            CROSS JOIN replicas r ON r.chunk = s.number AND r.node = (SELECT key FROM nodes WHERE id = ?2) AND r.state <= 2
            WHERE c.id = ?1 AND c.whole IS NOT NULL LIMIT 1
            """, .id(copy.chunk), .id(copy.node)
        ) { _ in true } ?? false
    }

    /// A node that has a piece which others have, too, counts for the one that it got now: that may be the one that nobody had.
    private static func forgetSurplus(besides copy: ReplicaID, _ database: Database) throws(DatabaseError) {
        try database.run(
            """
            DELETE FROM replicas WHERE node = (SELECT key FROM nodes WHERE id = ?2) AND state <= 2 AND chunk IN (
                SELECT s.number FROM chunks c CROSS JOIN chunks s ON s.whole = c.whole AND s.number <> c.number
                WHERE c.id = ?1 AND c.whole IS NOT NULL AND s.live > 1)
            """, .id(copy.chunk), .id(copy.node))
    }

    private static func write(_ replica: Replica, _ database: Database) throws(DatabaseError) {
        let state = ReplicaRows.values(of: replica.state)
        try database.run(
            """
            UPDATE replicas SET state = ?3, state_at = ?4, detail = ?5, proven_at = ?6, next_audit = ?7, lease_until = ?8
            WHERE chunk = (SELECT number FROM chunks WHERE id = ?1) AND node = (SELECT key FROM nodes WHERE id = ?2)
            """,
            .id(replica.chunk), .id(replica.node), state.state, state.at, state.detail, .time(replica.provenAt),
            .time(replica.nextAudit), .time(replica.leaseUntil))
    }

    package func replicas(of chunks: [ChunkID]) throws(CatalogError) -> [ChunkID: [Replica]] {
        try read { (database) throws(DatabaseError) in
            var found: [ChunkID: [Replica]] = [:]
            for chunk in chunks where found[chunk] == nil {
                let replicas = try database.rows(
                    """
                    SELECT \(ReplicaRows.columns) FROM chunks c CROSS JOIN replicas r ON r.chunk = c.number
                    CROSS JOIN nodes n ON n.key = r.node WHERE c.id = ? ORDER BY n.id
                    """, .id(chunk), map: ReplicaRows.replica)
                if !replicas.isEmpty { found[chunk] = replicas }
            }
            return found
        }
    }

    package func replicasDue(
        by moment: Timestamp, on node: NodeID, limit: Int
    ) throws(CatalogError) -> [Replica] {
        try rows(
            """
            SELECT \(ReplicaRows.columns) FROM nodes n CROSS JOIN replicas r INDEXED BY replicas_by_audit ON r.node = n.key
            CROSS JOIN chunks c ON c.number = r.chunk
            WHERE n.id = ? AND r.state <= 2 AND r.next_audit <= ? ORDER BY r.next_audit LIMIT ?
            """, .id(node), .time(moment), .integer(max(limit, 0)), map: ReplicaRows.replica)
    }

    package func nextAudits() throws(CatalogError) -> [NodeID: Timestamp] {
        try read { (database) throws(DatabaseError) in
            let found = try database.rows(
                """
                SELECT id, (SELECT min(next_audit) FROM replicas INDEXED BY replicas_by_audit
                    WHERE node = nodes.key AND state <= 2) FROM nodes
                """
            ) { (row) throws(DatabaseError) in (node: try row.id(0) as NodeID, due: row.optionalTime(1)) }
            return Dictionary(
                found.compactMap { one in one.due.map { (one.node, $0) } }, uniquingKeysWith: { $1 })
        }
    }

    package func replicasExpiring(
        from start: Timestamp, before end: Timestamp, on node: NodeID,
        after position: (end: Timestamp, chunk: ChunkID)?,
        limit: Int
    ) throws(CatalogError) -> [Replica] {
        try rows(
            """
            SELECT \(ReplicaRows.columns) FROM nodes n CROSS JOIN replicas r INDEXED BY replicas_by_lease ON r.node = n.key
            CROSS JOIN chunks c ON c.number = r.chunk
            WHERE n.id = ?1 AND r.state <= 2 AND r.lease_until >= ?2 AND r.lease_until < ?3
                AND (r.lease_until > ?2 OR ?4 IS NULL OR r.ordinal > ?4 OR (r.ordinal = ?4 AND c.id > ?5))
            ORDER BY r.lease_until, r.ordinal, c.id LIMIT ?6
            """,
            .id(node), .time(position?.end ?? start), .time(end),
            position.map { ReplicaRows.ordinal(of: $0.chunk) } ?? .null,
            position.map { .id($0.chunk) } ?? .null, .integer(max(limit, 0)), map: ReplicaRows.replica)
    }

    package func replicasLostBySilence(
        on node: NodeID, after chunk: ChunkID?, limit: Int
    ) throws(CatalogError) -> [Replica] {
        try rows(
            """
            SELECT \(ReplicaRows.columns) FROM nodes n
            CROSS JOIN replicas r INDEXED BY replicas_lost_by_silence ON r.node = n.key
            CROSS JOIN chunks c ON c.number = r.chunk
            WHERE n.id = ?1 AND r.state = 3 AND r.detail = 3 AND r.ordinal >= ?2 AND (r.ordinal > ?2 OR c.id > ?3)
            ORDER BY r.ordinal, c.id LIMIT ?4
            """,
            .id(node), chunk.map { ReplicaRows.ordinal(of: $0) } ?? .integer(Int64.min),
            chunk.map { .id($0) } ?? .blob([]), .integer(max(limit, 0)), map: ReplicaRows.replica)
    }

    package func replicas(
        after position: (chunk: ChunkID, node: NodeID)?, on node: NodeID?, limit: Int
    ) throws(CatalogError) -> [Replica] {
        try read { (database) throws(DatabaseError) in
            guard let node else { return try Self.page(database, after: position, limit: limit) }
            return try Self.page(database, after: position, on: node, limit: limit)
        }
    }

    private static func page(
        _ database: Database, after position: (chunk: ChunkID, node: NodeID)?, limit: Int
    ) throws(DatabaseError) -> [Replica] {
        // The empty blob comes before every id.
        try database.rows(
            """
            SELECT \(ReplicaRows.columns) FROM chunks c CROSS JOIN replicas r ON r.chunk = c.number
            CROSS JOIN nodes n ON n.key = r.node
            WHERE c.id >= ?1 AND c.live > 0 AND r.state <= 2 AND (c.id > ?1 OR n.id > ?2) ORDER BY c.id, n.id LIMIT ?3
            """,
            position.map { .id($0.chunk) } ?? .blob([]), position.map { .id($0.node) } ?? .blob([]),
            .integer(max(limit, 0)), map: ReplicaRows.replica)
    }

    private static func page(
        _ database: Database, after position: (chunk: ChunkID, node: NodeID)?, on node: NodeID, limit: Int
    ) throws(DatabaseError) -> [Replica] {
        try database.rows(
            """
            SELECT \(ReplicaRows.columns) FROM nodes n CROSS JOIN replicas r INDEXED BY replicas_by_node ON r.node = n.key
            CROSS JOIN chunks c ON c.number = r.chunk
            WHERE n.id = ?1 AND r.state <= 2 AND r.ordinal >= ?2
                AND (r.ordinal > ?2 OR c.id > ?3 OR (c.id = ?3 AND n.id > ?4))
            ORDER BY r.ordinal, c.id LIMIT ?5
            """,
            .id(node), position.map { ReplicaRows.ordinal(of: $0.chunk) } ?? .integer(Int64.min),
            position.map { .id($0.chunk) } ?? .blob([]), position.map { .id($0.node) } ?? .blob([]),
            .integer(max(limit, 0)), map: ReplicaRows.replica)
    }

    package func nodes() throws(CatalogError) -> [KnownNode] {
        try rows(
            "SELECT id, agreement_key, label, last_seen FROM nodes ORDER BY id", map: ReplicaRows.node)
    }

    package func saw(_ nodes: [KnownNode]) throws(CatalogError) {
        try write { (database) throws(DatabaseError) in
            for node in nodes { try ReplicaRows.learn(node, database) }
        }
    }
}
