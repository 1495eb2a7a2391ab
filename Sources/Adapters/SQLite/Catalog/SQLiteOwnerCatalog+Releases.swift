package import QuloudCore

extension SQLiteOwnerCatalog: ReleaseCatalog {
    package func numbers(of chunks: [ChunkID]) throws(CatalogError) -> [ChunkID: Int] {
        try read { (database) throws(DatabaseError) in
            var found: [ChunkID: Int] = [:]
            for chunk in chunks where found[chunk] == nil {
                found[chunk] = try database.first("SELECT number FROM chunks WHERE id = ?", .id(chunk)) { $0.int(0) }
            }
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

    /// What may lie at its node still, of the replicas that a condition names.
    private static func remember(_ condition: String) -> String {
        let gone = LossReason.allCases.filter(\.leavesNothing).map { "\($0.rawValue)" }.joined(separator: ", ")
        return """
            INSERT OR IGNORE INTO releases (node, id, epoch, content_key, sealed_size, lease_until)
            SELECT r.node, c.id, c.epoch, c.content_key, c.sealed_size, r.lease_until FROM chunks c CROSS JOIN replicas r ON r.chunk = c.number
            WHERE \(condition) AND NOT (r.state = 3 AND r.detail IN (\(gone)))
            """
    }

    package func letGo(_ chunks: [ChunkID]) throws(CatalogError) {
        let remember = Self.remember("c.number = ?")
        try write { (database) throws(DatabaseError) in
            for chunk in chunks {
                let number = try database.first("SELECT number FROM chunks WHERE id = ?", .id(chunk)) { $0.integer(0) }
                guard let number else { continue }
                let pieces = try database.rows("SELECT number FROM chunks WHERE whole = ?", .integer(number)) {
                    $0.integer(0)
                }
                for number in pieces + [number] {
                    try database.run(remember, .integer(number))
                    for table in ["replicas", "sources"] {
                        try database.run("DELETE FROM \(table) WHERE chunk = ?", .integer(number))
                    }
                    try database.run("DELETE FROM chunks WHERE number = ?", .integer(number))
                }
                for table in ["kept_sealed", "part_paths"] {
                    try database.run("DELETE FROM \(table) WHERE id = ?", .id(chunk))
                }
            }
        }
    }

    package func letGo(_ copies: [ReplicaID]) throws(CatalogError) {
        let isIt = "c.id = ? AND r.node = (SELECT key FROM nodes WHERE id = ?)"
        let remember = Self.remember(isIt)
        try write { (database) throws(DatabaseError) in
            for copy in copies {
                try database.run(remember, .id(copy.chunk), .id(copy.node))
                try database.run(
                    """
                    DELETE FROM replicas WHERE chunk = (SELECT number FROM chunks WHERE id = ?)
                        AND node = (SELECT key FROM nodes WHERE id = ?)
                    """, .id(copy.chunk), .id(copy.node))
            }
        }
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
