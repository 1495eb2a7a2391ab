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
        try first("SELECT \(ChunkNumbers.last)") { $0.int(0) } ?? 0
    }

    package func chunks(numberedAfter number: Int, limit: Int) throws(CatalogError) -> [NumberedChunk] {
        try rows(
            """
            SELECT number, id, sealed_size FROM chunks
            WHERE number > ? AND number <= (SELECT settled FROM totals) ORDER BY number LIMIT ?
            """, .integer(number), .integer(max(limit, 0))
        ) { (row) throws(DatabaseError) in
            NumberedChunk(number: row.int(0), id: try row.id(1), sealedSize: row.int(2))
        }
    }

    package func unfinishedChunks(numberedAfter number: Int, limit: Int) throws(CatalogError) -> [NumberedChunk] {
        try rows(
            """
            SELECT number, id, sealed_size FROM chunks
            WHERE number > max(?, (SELECT settled FROM totals)) ORDER BY number LIMIT ?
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
        let piece = try PieceRow.containing(number, database)
        try database.run(
            """
            INSERT OR IGNORE INTO releases (node, id, epoch, content_key, sealed_size, lease_until)
            SELECT ?, ifnull(?, id), epoch, x'', ifnull(?, sealed_size), ? FROM chunks WHERE number = ?
            """, .integer(node), .id(piece?.id(of: number)), piece.map { .integer($0.sealedSize) } ?? .null,
            .time(standing.leaseUntil), .integer(piece?.whole ?? number))
    }

    package func letGo(_ chunks: [ChunkID]) throws(CatalogError) {
        try write { (database) throws(DatabaseError) in
            var (edit, numbers) = (ReplicaEdit(database), ChunkNumbers(of: chunks, in: database))
            var leaving: [Int64] = []
            for chunk in chunks {
                // A piece leaves only with its chunk.
                guard let number = try numbers.number(of: chunk), try PieceRow.containing(number, database) == nil
                else { continue }
                for row in try PieceRow.all(of: number, database) {
                    for (id, number) in zip(row.ids, row.numbers) {
                        try ChunkNumbers.remove(id, numbered: number, from: database)
                    }
                    leaving += row.numbers
                }
                try ChunkNumbers.remove(chunk, numbered: number, from: database)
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
                try database.run("DELETE FROM pieces WHERE number = ?", .integer(number))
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
