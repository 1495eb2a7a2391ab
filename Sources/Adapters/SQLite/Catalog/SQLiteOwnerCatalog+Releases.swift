package import QuloudCore

extension SQLiteOwnerCatalog: ReleaseCatalog {
    package func numbers(of chunks: [ChunkID]) throws(CatalogError) -> [ChunkID: Int] {
        try read { (database) throws(DatabaseError) in
            var found: [ChunkID: Int] = [:]
            var numbers = ChunkNumbers(of: chunks, in: database)
            for chunk in chunks where found[chunk] == nil { found[chunk] = try numbers.number(of: chunk).map(Int.init) }
            return found
        }
    }

    package func lastChunkNumber() throws(CatalogError) -> Int {
        try first("SELECT ifnull(max(number), 0) FROM chunks") { $0.int(0) } ?? 0
    }

    package func chunks(numberedAfter number: Int, limit: Int) throws(CatalogError) -> [NumberedChunk] {
        try rows(
            """
            SELECT number, id, sealed_size FROM chunks
            WHERE number > ? AND number <= (SELECT settled FROM totals) AND whole IS NULL ORDER BY number LIMIT ?
            """, .integer(number), .integer(max(limit, 0))
        ) { (row) throws(DatabaseError) in
            NumberedChunk(number: row.int(0), id: try row.id(1), sealedSize: row.int(2))
        }
    }

    package func unfinishedChunks(numberedAfter number: Int, limit: Int) throws(CatalogError) -> [NumberedChunk] {
        try rows(
            """
            SELECT number, id, sealed_size FROM chunks
            WHERE number > max(?, (SELECT settled FROM totals)) AND whole IS NULL ORDER BY number LIMIT ?
            """, .integer(number), .integer(max(limit, 0))
        ) { (row) throws(DatabaseError) in
            NumberedChunk(number: row.int(0), id: try row.id(1), sealedSize: row.int(2))
        }
    }

    /// Removes a replica, and notes that its node is to release whatever may still lie there.
    private static func letGo(
        _ number: Int64, at node: Int64, in edit: inout ReplicaEdit, _ database: Database
    ) throws(DatabaseError) {
        guard let standing = try edit.copies(of: number)[node] else { return }
        try edit.set(number, at: node, to: nil)
        if case .lost(let reason, _) = standing.state, reason.leavesNothing { return }
        try database.run(
            """
            INSERT OR IGNORE INTO releases (node, id, epoch, content_key, sealed_size, lease_until)
            SELECT ?, id, epoch, x'', sealed_size, ? FROM chunks WHERE number = ?
            """, .integer(node), .time(standing.leaseUntil), .integer(number))
    }

    package func letGo(_ chunks: [ChunkID]) throws(CatalogError) {
        try write { (database) throws(DatabaseError) in
            var (edit, numbers) = (ReplicaEdit(database), ChunkNumbers(of: chunks, in: database))
            var leaving: [Int64] = []
            for chunk in chunks {
                guard let number = try numbers.number(of: chunk) else { continue }
                leaving += try database.rows("SELECT number FROM chunks WHERE whole = ?", .integer(number)) {
                    $0.integer(0)
                }
                leaving.append(number)
                for table in ["kept_sealed", "part_paths", "tallies"] {
                    try database.run("DELETE FROM \(table) WHERE id = ?", .id(chunk))
                }
            }
            for number in leaving {
                for node in try edit.copies(of: number).keys { try Self.letGo(number, at: node, in: &edit, database) }
            }
            try edit.finish()
            for number in leaving {
                try database.run("DELETE FROM sources WHERE chunk = ?", .integer(number))
                try database.run("DELETE FROM chunks WHERE number = ?", .integer(number))
            }
        }
    }

    package func letGo(_ copies: [ReplicaID]) throws(CatalogError) {
        try write { (database) throws(DatabaseError) in
            var (edit, numbers) = (ReplicaEdit(database), ChunkNumbers(of: copies.map(\.chunk), in: database))
            for copy in copies {
                guard let number = try numbers.number(of: copy.chunk),
                    let node = try NodeRows.key(of: copy.node, database)
                else { continue }
                try Self.letGo(number, at: node, in: &edit, database)
            }
            try edit.finish()
        }
    }

    package func arePending(_ chunks: [ChunkID], at node: NodeID) throws(CatalogError) -> Set<ChunkID> {
        var pending: Set<ChunkID> = []
        for chunk in chunks {
            let sql = "SELECT 1 FROM releases WHERE \(Self.isOnNode) AND id = ?2"
            if try first(sql, .id(node), .id(chunk), map: { _ in true }) == true { pending.insert(chunk) }
        }
        return pending
    }

    package func pendingReleases() throws(CatalogError) -> [NodeID: PendingReleases] {
        try dictionary(
            """
            SELECT n.id, count(*), sum(r.sealed_size) FROM releases r JOIN nodes n ON n.key = r.node GROUP BY r.node
            """
        ) { (row) throws(DatabaseError) in
            (try row.id(0) as NodeID, PendingReleases(copies: row.int(1), bytes: row.integer(2)))
        }
    }

    package func releases(at node: NodeID, by moment: Timestamp, limit: Int) throws(CatalogError) -> [ChunkHandle] {
        try rows(
            """
            SELECT id, epoch FROM releases INDEXED BY releases_by_time
            WHERE node = (SELECT key FROM nodes WHERE id = ?) AND not_before <= ? LIMIT ?
            """, .id(node), .time(moment), .integer(max(limit, 0))
        ) { (row) throws(DatabaseError) in ChunkHandle(try row.id(0), in: EpochID(row.bits(1))) }
    }

    package func noteReleased(_ chunks: [ChunkID], at node: NodeID) throws(CatalogError) {
        try write { (database) throws(DatabaseError) in
            for chunk in chunks {
                try database.run(
                    "DELETE FROM releases WHERE node = (SELECT key FROM nodes WHERE id = ?) AND id = ?", .id(node),
                    .id(chunk))
            }
        }
    }

    package func postponeReleases(_ chunks: [ChunkID: Timestamp], at node: NodeID) throws(CatalogError) {
        try write { (database) throws(DatabaseError) in
            for (chunk, moment) in chunks {
                try database.run(
                    "UPDATE releases SET not_before = ? WHERE node = (SELECT key FROM nodes WHERE id = ?) AND id = ?",
                    .time(moment), .id(node), .id(chunk))
            }
        }
    }

    package func hastenReleases(at node: NodeID) throws(CatalogError) {
        try change(
            "UPDATE releases SET not_before = 0 WHERE not_before > 0 AND node = (SELECT key FROM nodes WHERE id = ?)",
            .id(node))
    }

    package func dropReleases(endedBefore moment: Timestamp) throws(CatalogError) {
        try change("DELETE FROM releases WHERE lease_until < ?", .time(moment))
    }
}
