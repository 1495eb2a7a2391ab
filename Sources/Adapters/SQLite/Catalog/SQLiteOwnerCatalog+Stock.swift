package import QuloudCore

extension SQLiteOwnerCatalog: StockCatalog {
    package func stock(
        at node: NodeID, after chunk: ChunkID?, before moment: Timestamp, limit: Int
    ) throws(CatalogError) -> [StockItem] {
        let (ordinal, id) = (Self.ordinal(chunk), chunk.map { Value.id($0) } ?? .blob([]))
        return try read { (database) throws(DatabaseError) in
            let kept = try database.rows(
                """
                SELECT c.id, c.epoch, c.content_key, c.sealed_size FROM nodes n
                CROSS JOIN replicas r INDEXED BY replicas_by_node ON r.node = n.key CROSS JOIN chunks c ON c.number = r.chunk
                WHERE n.id = ?1 AND r.state <= 2 AND r.since < ?2 AND r.ordinal >= ?3 AND (r.ordinal > ?3 OR c.id > ?4)
                ORDER BY r.ordinal, c.id LIMIT ?5
                """, .id(node), .time(moment), ordinal, id, .integer(max(limit, 0)), map: Self.item)
            let released = try database.rows(
                """
                SELECT id, epoch, content_key, sealed_size FROM releases
                WHERE node = (SELECT key FROM nodes WHERE id = ?) AND id > ? ORDER BY id LIMIT ?
                """, .id(node), id, .integer(max(limit, 0)), map: Self.item)
            return Array((kept + released).sorted { $0.chunk < $1.chunk }.prefix(max(limit, 0)))
        }
    }

    private static func item(_ row: Row) throws(DatabaseError) -> StockItem {
        StockItem(
            chunk: try row.id(0), epoch: EpochID(row.bits(1)), contentKey: try row.bytes32(2), sealedSize: row.int(3))
    }

    private static func ordinal(_ chunk: ChunkID?) -> Value {
        chunk.map { ReplicaRows.ordinal(of: $0) } ?? .integer(Int64.min)
    }

    @discardableResult
    package func note(
        stockAt node: NodeID, after first: ChunkID?, upTo last: ChunkID?, placedBefore moment: Timestamp,
        provenAt proof: Timestamp?, next: Timestamp
    ) throws(CatalogError) -> Int {
        try write { (database) throws(DatabaseError) in
            try database.run(
                """
                UPDATE replicas SET state = iif(?1 IS NULL, state, 0), state_at = iif(?1 IS NULL, state_at, NULL),
                    detail = iif(?1 IS NULL, detail, NULL), proven_at = max(proven_at, ifnull(?1, proven_at)),
                    next_audit = iif(?1 IS NULL, min(next_audit, ?2), ?2)
                WHERE node = (SELECT key FROM nodes WHERE id = ?3) AND state <= 2 AND since < ?4
                    AND ordinal >= ?5 AND (ordinal > ?5 OR (SELECT id FROM chunks WHERE number = chunk) > ?6)
                    AND ordinal <= ?7 AND (ordinal < ?7 OR (SELECT id FROM chunks WHERE number = chunk) <= ?8)
                """,
                .time(proof), .time(next), .id(node), .time(moment), Self.ordinal(first),
                first.map { .id($0) } ?? .blob([]), last.map { ReplicaRows.ordinal(of: $0) } ?? .integer(Int64.max),
                last.map { .id($0) } ?? .blob([UInt8](repeating: 255, count: 33)))
            return database.changedRows
        }
    }

    package func doubtsDue(
        after start: Timestamp, by moment: Timestamp, on node: NodeID, limit: Int
    ) throws(CatalogError) -> [Replica] {
        try rows(
            """
            SELECT \(ReplicaRows.columns) FROM nodes n CROSS JOIN replicas r INDEXED BY replicas_by_audit ON r.node = n.key
            CROSS JOIN chunks c ON c.number = r.chunk
            WHERE n.id = ? AND r.state <= 2 AND r.state > 0 AND r.next_audit > ? AND r.next_audit <= ?
            ORDER BY r.next_audit LIMIT ?
            """, .id(node), .time(start), .time(moment), .integer(max(limit, 0)), map: ReplicaRows.replica)
    }

    package func stockRuns() throws(CatalogError) -> [NodeID: [UInt8]] {
        try dictionary("SELECT n.id, s.record FROM stock_runs s JOIN nodes n ON n.key = s.node") {
            (row) throws(DatabaseError) in (try row.id(0) as NodeID, row.bytes(1))
        }
    }

    package func keep(stockRun: [UInt8]?, of node: NodeID) throws(CatalogError) {
        try write { (database) throws(DatabaseError) in
            try database.run("DELETE FROM stock_runs WHERE node = (SELECT key FROM nodes WHERE id = ?)", .id(node))
            guard let stockRun else { return }
            try database.run(
                "INSERT INTO stock_runs (node, record) SELECT key, ? FROM nodes WHERE id = ?", .blob(stockRun),
                .id(node))
        }
    }
}
