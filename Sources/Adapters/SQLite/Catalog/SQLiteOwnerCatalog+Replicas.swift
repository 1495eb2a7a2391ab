package import QuloudCore

// Indexes are named: without statistics, SQLite might otherwise walk through all rows.
extension SQLiteOwnerCatalog: ReplicaCatalog {
    package func record(_ accepted: [AcceptedReplica]) throws(CatalogError) {
        try write { (database) throws(DatabaseError) in
            var (edit, numbers) = (ReplicaEdit(database), ChunkNumbers(of: accepted.map(\.replica.chunk), in: database))
            var learnt: [NodeID: KnownNode] = [:]
            for one in accepted {
                if learnt.updateValue(one.node, forKey: one.node.id) != one.node {
                    try NodeRows.learn(one.node, database)
                }
                guard let number = try numbers.number(of: one.replica.chunk),
                    let node = try NodeRows.key(of: one.replica.node, database)
                else { continue }
                let siblings = try edit.siblings(of: number)
                // A node that has a piece which others have too counts for the new one, which perhaps nobody had.
                for sibling in siblings {
                    let counting = try edit.copies(of: sibling).filter(\.value.state.counts)
                    if counting.count > 1, counting[node] != nil { try edit.set(sibling, at: node, to: nil) }
                }
                guard try !edit.counts(node, forOneOf: siblings) else { continue }
                try edit.set(number, at: node, to: ReplicaRow.Standing(one.replica))
                try database.run(
                    "DELETE FROM releases WHERE node = ? AND id = ?", .integer(node), .id(one.replica.chunk))
            }
            try edit.finish()
        }
    }

    @discardableResult
    package func apply(_ changes: [ReplicaChange]) throws(CatalogError) -> [Replica] {
        try write { (database) throws(DatabaseError) in
            var (edit, numbers) = (ReplicaEdit(database), ChunkNumbers(of: changes.map(\.chunk), in: database))
            var changed: [Replica] = []
            for change in changes {
                guard let number = try numbers.number(of: change.chunk),
                    let node = try NodeRows.key(of: change.node, database),
                    let row = try edit.copies(of: number)[node]?.replica(of: change.chunk, at: change.node),
                    let after = change.applied(to: row)
                else { continue }
                if !row.state.counts, after.state.counts, try edit.counts(node, forOneOf: edit.siblings(of: number)) {
                    continue
                }
                try edit.set(number, at: node, to: ReplicaRow.Standing(after))
                changed.append(after)
            }
            try edit.finish()
            return changed
        }
    }

    package func replicas(of chunks: [ChunkID]) throws(CatalogError) -> [ChunkID: [Replica]] {
        try read { (database) throws(DatabaseError) in
            var (reader, numbers) = (ReplicaReader(database), ChunkNumbers(of: chunks, in: database))
            var found: [ChunkID: [Replica]] = [:]
            for chunk in chunks where found[chunk] == nil {
                guard let number = try numbers.number(of: chunk) else { continue }
                let replicas = try reader.replicas(of: chunk, number: number)
                if !replicas.isEmpty { found[chunk] = replicas }
            }
            return found
        }
    }

    package func replicasDue(by moment: Timestamp, on node: NodeID, limit: Int) throws(CatalogError) -> [Replica] {
        try page { (reader) throws(DatabaseError) in
            try reader.page(
                """
                replica_rows INDEXED BY rows_by_audit
                WHERE \(Self.isOnNode) AND state <= 2 AND next_audit <= ?2 ORDER BY next_audit, block
                """, [.id(node), .time(moment)], limit: limit, rank: \.standing.nextAudit)
        }
    }

    package func replicasDue(after moment: Timestamp, on node: NodeID, limit: Int) throws(CatalogError) -> [Replica] {
        try page { (reader) throws(DatabaseError) in
            try reader.page(
                """
                replica_rows INDEXED BY rows_by_audit
                WHERE \(Self.isOnNode) AND state <= 2 AND next_audit > ?2 ORDER BY next_audit, block
                """, [.id(node), .time(moment)], limit: limit, rank: \.standing.nextAudit)
        }
    }

    package func nextAudits() throws(CatalogError) -> [NodeID: Timestamp] {
        let found = try rows(
            """
            SELECT id, (SELECT min(next_audit) FROM replica_rows INDEXED BY rows_by_audit
                WHERE node = nodes.key AND state <= 2) FROM nodes WHERE store = 0
            """
        ) { (row) throws(DatabaseError) in (node: try row.id(0) as NodeID, due: row.optionalTime(1)) }
        return Dictionary(found.compactMap { one in one.due.map { (one.node, $0) } }, uniquingKeysWith: { $1 })
    }

    package func replicasExpiring(
        from start: Timestamp, before end: Timestamp, on node: NodeID,
        after position: (end: Timestamp, chunk: ChunkID)?, limit: Int
    ) throws(CatalogError) -> [Replica] {
        let (first, last) = (position?.end ?? start, try place(of: position?.chunk))
        return try page { (reader) throws(DatabaseError) in
            try reader.page(
                """
                replica_rows INDEXED BY rows_by_lease
                WHERE \(Self.isOnNode) AND state <= 2 AND (lease_until, block) >= (?2, ?4) AND lease_until < ?3
                ORDER BY lease_until, block
                """, [.id(node), .time(first), .time(end), .integer(last >> 6)], limit: limit,
                rank: \.standing.leaseUntil,
                where: { number, row, _ in row.standing.leaseUntil > first || number > last })
        }
    }

    package func replicasLostBySilence(
        on node: NodeID, after chunk: ChunkID?, limit: Int
    ) throws(CatalogError) -> [Replica] {
        let last = try place(of: chunk)
        return try page { (reader) throws(DatabaseError) in
            try reader.page(
                """
                replica_rows INDEXED BY rows_lost_by_silence
                WHERE \(Self.isOnNode) AND state = 3 AND detail = 3 AND block >= ?2 ORDER BY block
                """, [.id(node), .integer(last >> 6)], limit: limit, where: { number, _, _ in number > last })
        }
    }

    package func replicas(
        after position: (chunk: ChunkID, node: NodeID)?, on node: NodeID?, limit: Int
    ) throws(CatalogError) -> [Replica] {
        let last = try place(of: position?.chunk)
        let rows =
            node == nil
            ? "replica_rows NOT INDEXED WHERE ?1 IS NULL"
            : "replica_rows INDEXED BY rows_by_node WHERE \(Self.isOnNode)"
        return try page { (reader) throws(DatabaseError) in
            try reader.page(
                "\(rows) AND state <= 2 AND block >= ?2 ORDER BY block", [.id(node), .integer(last >> 6)], limit: limit,
                where: { number, _, holder in position.map { (number, holder) > (last, $0.node) } ?? true })
        }
    }

    static let isOnNode = "node = (SELECT key FROM nodes WHERE id = ?1)"

    private func page(
        _ body: (inout ReplicaReader) throws(DatabaseError) -> [(number: Int64, replica: Replica)]
    ) throws(CatalogError) -> [Replica] {
        let page = try read { (database) throws(DatabaseError) in
            var reader = ReplicaReader(database)
            return try body(&reader)
        }
        if let last = page.last { notePageEnd(last.replica.chunk, number: last.number) }
        return page.map(\.replica)
    }

    package func nodes() throws(CatalogError) -> [KnownNode] {
        try rows(
            "SELECT id, agreement_key, label, last_seen FROM nodes WHERE store = 0 ORDER BY id", map: NodeRows.node)
    }

    package func saw(_ nodes: [KnownNode]) throws(CatalogError) {
        try write { (database) throws(DatabaseError) in
            for node in nodes { try NodeRows.learn(node, database) }
        }
    }
}
