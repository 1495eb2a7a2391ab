package import QuloudCore

extension SQLiteChunkIndex: ChunkIndex {
    private static let columns = """
        key, chunk, size, stored_size, sealed_terms, group_tag, lease_until, stored_at, state, trashed_until,
        guarded_until, member_tag
        """

    package func commit(_ holdings: [Holding]) throws(ChunkIndexError) {
        try write { (database) throws(DatabaseError) in
            for holding in holdings {
                // Not INSERT OR REPLACE: that deletes without firing the triggers that keep the usage.
                try database.run(
                    """
                    INSERT INTO holdings (\(Self.columns)) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)
                    ON CONFLICT (key) DO UPDATE SET chunk = excluded.chunk, size = excluded.size,
                        stored_size = excluded.stored_size, sealed_terms = excluded.sealed_terms,
                        group_tag = excluded.group_tag, lease_until = excluded.lease_until,
                        stored_at = excluded.stored_at, state = excluded.state, trashed_until = excluded.trashed_until,
                        guarded_until = excluded.guarded_until, member_tag = excluded.member_tag
                    """,
                    .id(holding.key), .id(holding.chunk), .integer(holding.size), .integer(holding.storedSize),
                    .blob(holding.sealedTerms), holding.groupTag.map { .blob($0) } ?? .null,
                    .time(holding.leaseUntil), .time(holding.storedAt), .integer(Int64(holding.state.rawValue)),
                    .time(holding.trashedUntil), .time(holding.guardedUntil),
                    holding.memberTag.map { .blob($0) } ?? .null)
            }
        }
    }

    package func holdings(of chunks: [ChunkID]) throws(ChunkIndexError) -> [ChunkID: [Holding]] {
        try read { (database) throws(DatabaseError) in
            var found: [ChunkID: [Holding]] = [:]
            for chunk in chunks where found[chunk] == nil {
                let holdings = try database.rows(
                    "SELECT \(Self.columns) FROM holdings WHERE chunk = ? ORDER BY key", .id(chunk), map: Self.holding)
                if !holdings.isEmpty { found[chunk] = holdings }
            }
            return found
        }
    }

    package func hasGroup(_ tag: [UInt8], otherThan chunk: ChunkID) throws(ChunkIndexError) -> Bool {
        try first(
            "SELECT 1 FROM holdings WHERE group_tag = ? AND chunk <> ? LIMIT 1", .blob(tag), .id(chunk)
        ) { _ in true } ?? false
    }

    package func stock(
        of member: [UInt8], after chunk: ChunkID?, before moment: Timestamp, limit: Int
    ) throws(ChunkIndexError) -> [Holding] {
        // The empty blob comes before every id.
        try rows(
            """
            SELECT \(Self.columns) FROM holdings INDEXED BY holdings_by_chunk
            WHERE chunk > ? AND member_tag = ? AND state = 0 AND stored_at < ? ORDER BY chunk LIMIT ?
            """, chunk.map { .id($0) } ?? .blob([]), .blob(member), .time(moment), .integer(max(limit, 0)),
            map: Self.holding)
    }

    package func stockRecord(of member: [UInt8]) throws(ChunkIndexError) -> [UInt8]? {
        try first("SELECT record FROM stock_records WHERE member_tag = ?", .blob(member)) { $0.bytes(0) }
    }

    package func keep(stockRecord: [UInt8], of member: [UInt8]) throws(ChunkIndexError) {
        try change(
            "INSERT OR REPLACE INTO stock_records (member_tag, record) VALUES (?, ?)", .blob(member),
            .blob(stockRecord))
    }

    package func remove(_ keys: [HoldingKey]) throws(ChunkIndexError) {
        try write { (database) throws(DatabaseError) in
            for key in keys { try database.run("DELETE FROM holdings WHERE key = ?", .id(key)) }
        }
    }

    package var takesChanges: Bool { (try? read { $0.takesChanges }) ?? false }

    package func usage() throws(ChunkIndexError) -> HolderUsage {
        try first("SELECT chunks, stored_bytes, trashed, damaged, missing FROM usage") { row in
            var usage = HolderUsage()
            usage.chunks = row.int(0)
            usage.storedBytes = row.integer(1)
            usage.trashedChunks = row.int(2)
            usage.damagedChunks = row.int(3)
            usage.missingChunks = row.int(4)
            return usage
        } ?? HolderUsage()
    }

    package func usageByMember() throws(ChunkIndexError) -> [[UInt8]: MemberUsage] {
        try dictionary("SELECT tag, chunks, stored_bytes, needed_bytes FROM member_usage") { row in
            (
                row.bytes(0),
                MemberUsage(chunks: row.int(1), storedBytes: row.integer(2), neededBytes: row.integer(3))
            )
        }
    }

    package func discarded(before moment: Timestamp, limit: Int) throws(ChunkIndexError) -> [Holding] {
        try rows(
            "SELECT \(Self.columns) FROM holdings WHERE ends_at < ? AND state <> 0 ORDER BY ends_at, key LIMIT ?",
            .time(moment), .integer(max(limit, 0)), map: Self.holding)
    }

    package func expired(
        of member: [UInt8]?, before moment: Timestamp, limit: Int
    ) throws(ChunkIndexError) -> [Holding] {
        try rows(
            """
            SELECT \(Self.columns) FROM holdings INDEXED BY holdings_by_end
            WHERE ends_at < ?1 AND state = 0 AND (?2 IS NULL OR member_tag = ?2) ORDER BY ends_at, key LIMIT ?3
            """, .time(moment), member.map { .blob($0) } ?? .null, .integer(max(limit, 0)), map: Self.holding)
    }

    package func lastLeases(before moment: Timestamp) throws(ChunkIndexError) -> [Holding] {
        // With a single max(), SQLite takes the other columns from the row that has the maximum.
        try rows(
            """
            SELECT \(Self.columns), max(lease_until) FROM holdings INDEXED BY holdings_by_end
            WHERE ends_at < ? AND state = 0 AND member_tag IS NOT NULL GROUP BY member_tag
            HAVING sum(stored_size) = (SELECT needed_bytes FROM member_usage WHERE tag = member_tag)
            ORDER BY member_tag
            """, .time(moment), map: Self.holding)
    }

    package func holdings(after key: HoldingKey?, limit: Int) throws(ChunkIndexError) -> [Holding] {
        // The empty blob comes before every key.
        try rows(
            "SELECT \(Self.columns) FROM holdings WHERE key > ? ORDER BY key LIMIT ?",
            key.map { .id($0) } ?? .blob([]), .integer(max(limit, 0)), map: Self.holding)
    }

    package func keys(after key: HoldingKey?, limit: Int) throws(ChunkIndexError) -> [HoldingKey] {
        try rows(
            "SELECT key FROM holdings WHERE key > ? ORDER BY key LIMIT ?", key.map { .id($0) } ?? .blob([]),
            .integer(max(limit, 0))
        ) { (row) throws(DatabaseError) in try row.id(0) }
    }

    private static func holding(_ row: Row) throws(DatabaseError) -> Holding {
        Holding(
            key: try row.id(0), chunk: try row.id(1), size: row.int(2), storedSize: row.int(3),
            sealedTerms: row.bytes(4), groupTag: row.isNull(5) ? nil : row.bytes(5), leaseUntil: row.time(6),
            storedAt: row.time(7), state: try row.choice(8), trashedUntil: row.optionalTime(9),
            guardedUntil: row.optionalTime(10), memberTag: row.isNull(11) ? nil : row.bytes(11))
    }
}
