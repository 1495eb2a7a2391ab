package import QuloudCore

extension SQLiteChunkIndex: ChunkIndex {
    package nonisolated func use(_ keys: NodeKeys) { self.keys.set(keys) }

    func packRows(_ database: Database) -> PackRows {
        PackRows(database: database, keys: keys.value, derived: derivedKeys)
    }

    package func commit(_ holdings: [Holding], _ changes: [PackChange]) throws(ChunkIndexError) {
        try write { (database) throws(DatabaseError) in
            var edit = PackEdit(packRows(database))
            for holding in holdings { try edit.put(holding) }
            try edit.finish()
            for change in changes { try edit.apply(change) }
        }
    }

    package func holdings(of chunks: [ChunkID]) throws(ChunkIndexError) -> [ChunkID: [Holding]] {
        try read { (database) throws(DatabaseError) in
            let rows = packRows(database)
            var found: [ChunkID: [Holding]] = [:]
            for chunk in chunks where found[chunk] == nil {
                let holdings = try rows.holdings(of: chunk)
                if !holdings.isEmpty { found[chunk] = holdings }
            }
            return found
        }
    }

    package func hasGroup(_ tag: [UInt8], otherThan chunk: ChunkID) throws(ChunkIndexError) -> Bool {
        try first(
            """
            SELECT 1 FROM entries INDEXED BY entries_by_group
            WHERE group_tag IS NOT NULL AND substr(group_tag, 1, 5) = substr(?1, 1, 5) AND group_tag = ?1 AND chunk <> ?2
            """, .blob(tag), .id(chunk)
        ) { _ in true } ?? false
    }

    package func stock(
        of member: [UInt8], after chunk: ChunkID?, before moment: Timestamp, limit: Int
    ) throws(ChunkIndexError) -> [Holding] {
        try read { (database) throws(DatabaseError) in
            let rows = packRows(database)
            var found: [Holding] = []
            // One zero byte comes before every id.
            try database.each(
                """
                SELECT number FROM entries INDEXED BY entries_by_chunk
                WHERE substr(chunk, 1, 5) >= substr(?1, 1, 5) AND chunk > ?1 AND stored_at < ?2
                ORDER BY substr(chunk, 1, 5), chunk
                """, chunk.map { .id($0) } ?? .blob([0]), .time(moment)
            ) { (row) throws(DatabaseError) in
                let holdings = try rows.holdings(numbered: row.integer(0)...row.integer(0)).values
                found += holdings.filter { $0.memberTag == member && $0.state == .stored }
                return found.count < limit
            }
            return Array(found.prefix(max(limit, 0)))
        }
    }

    package func stockRecord(of member: [UInt8]) throws(ChunkIndexError) -> [UInt8]? {
        try first("SELECT record FROM stock_records WHERE member_tag = ?", .blob(member)) { $0.bytes(0) }
    }

    package func keep(stockRecord: [UInt8], of member: [UInt8]) throws(ChunkIndexError) {
        try change(
            "INSERT OR REPLACE INTO stock_records (member_tag, record) VALUES (?, ?)", .blob(member),
            .blob(stockRecord))
    }

    package func remove(_ holdings: [Holding]) throws(ChunkIndexError) {
        try write { (database) throws(DatabaseError) in
            var edit = PackEdit(packRows(database))
            for holding in holdings { try edit.remove(holding) }
            try edit.finish()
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
        try holdings(
            "SELECT number, mask FROM standings WHERE ends_at < ? AND state <> 0 ORDER BY ends_at", [.time(moment)],
            limit: limit)
    }

    package func trashed(beyond moment: Timestamp, limit: Int) throws(ChunkIndexError) -> [Holding] {
        try holdings(
            "SELECT number, mask FROM standings WHERE ends_at > ? AND state <> 0 AND state = 1", [.time(moment)],
            limit: limit)
    }

    package func expired(
        of member: [UInt8]?, before moment: Timestamp, limit: Int
    ) throws(ChunkIndexError) -> [Holding] {
        try holdings(
            """
            SELECT number, mask FROM standings INDEXED BY standings_expiring
            WHERE ends_at < ?1 AND state = 0 AND (?2 IS NULL OR member_tag = ?2) ORDER BY ends_at
            """, [.time(moment), member.map { .blob($0) } ?? .null], limit: limit)
    }

    package func lastLeases(before moment: Timestamp) throws(ChunkIndexError) -> [Holding] {
        // With a single max(), SQLite takes the other columns from the row that has the maximum.
        let last = try holdings(
            """
            SELECT number, mask, max(lease_until) FROM standings INDEXED BY standings_expiring
            WHERE ends_at < ? AND state = 0 AND member_tag IS NOT NULL GROUP BY member_tag
            HAVING sum(bytes) = (SELECT needed_bytes FROM member_usage WHERE tag = member_tag)
            ORDER BY member_tag
            """, [.time(moment)], limit: .max)
        var members: Set<[UInt8]?> = []
        return last.filter { members.insert($0.memberTag).inserted }
    }

    package func holdings(in packs: [PackID]) throws(ChunkIndexError) -> [Holding] {
        try read { (database) throws(DatabaseError) in
            var found: [Holding] = []
            for pack in packs { found += try packRows(database).holdings(in: pack) }
            return found
        }
    }

    package func packs(_ query: PackQuery, limit: Int) throws(ChunkIndexError) -> [PackRecord] {
        func records(_ rest: String, _ value: Value) throws(ChunkIndexError) -> [PackRecord] {
            try rows(
                "SELECT name, length, dead_blobs, dead_bytes, read_at FROM packs \(rest) LIMIT ?2", value,
                .integer(max(limit, 0)), map: Self.record)
        }
        // The empty blob comes before every name.
        switch query {
        case .after(let pack): return try records("WHERE name > ?1 ORDER BY name", pack.map { .id($0) } ?? .blob([]))
        case .untidy(let pack):
            return try records(
                "INDEXED BY packs_untidy WHERE dead_blobs > 0 AND name > ?1 ORDER BY name",
                pack.map { .id($0) } ?? .blob([]))
        case .unread(let moment):
            let never = try records("WHERE read_at IS ?1 ORDER BY number", .null)
            let longAgo = try records("WHERE read_at < ?1 ORDER BY read_at", .time(moment))
            return Array((never + longAgo).prefix(max(limit, 0)))
        case .named(let packs):
            var found: [PackRecord] = []
            for pack in packs.prefix(max(limit, 0)) { found += try records("WHERE name = ?1", .id(pack)) }
            return found
        }
    }

    /// The holdings of the standings whose numbers and masks a query gives.
    private func holdings(_ sql: String, _ values: [Value], limit: Int) throws(ChunkIndexError) -> [Holding] {
        try read { (database) throws(DatabaseError) in
            var found: [Holding] = []
            try database.each(sql, with: values) { (row) throws(DatabaseError) in
                found += try packRows(database).holdings(ofStanding: row.integer(0), BitMask(bytes: row.bytes(1)))
                return found.count < limit
            }
            return Array(found.prefix(max(limit, 0)))
        }
    }

    private static func record(_ row: Row) throws(DatabaseError) -> PackRecord {
        var record = PackRecord(try row.id(0))
        (record.length, record.deadBlobs, record.deadBytes) = (row.integer(1), row.int(2), row.integer(3))
        record.readAt = row.optionalTime(4)
        return record
    }
}
