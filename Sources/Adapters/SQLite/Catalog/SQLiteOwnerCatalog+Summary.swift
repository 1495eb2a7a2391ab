package import QuloudCore

extension SQLiteOwnerCatalog {
    package func summary() throws(CatalogError) -> CatalogSummary {
        // Counting reads every row, and each backup asks for many summaries.
        let snapshots = try listed?.head == head()?.mark ? listed?.snapshots.count : nil
        return try read { (database) throws(DatabaseError) in
            var summary =
                try database.first(
                    "SELECT chunks, sealed_bytes, below_quorum, without_replica, pending, in_pieces FROM totals"
                ) { row in
                    var summary = CatalogSummary()
                    summary.chunks = row.int(0)
                    summary.sealedBytes = row.integer(1)
                    summary.chunksBelowQuorum = row.int(2)
                    summary.chunksWithoutReplica = row.int(3)
                    summary.pendingReplicas = row.int(4)
                    summary.chunksInPieces = row.int(5)
                    return summary
                } ?? CatalogSummary()
            summary.reaches = try ReachRows.summaries(database)
            summary.chunksUnplaced =
                try database.first("SELECT count(*) FROM chunks WHERE NOT placed") { $0.int(0) } ?? 0
            summary.snapshots =
                if let snapshots { snapshots } else {
                    try database.first("SELECT count(*) FROM snapshots WHERE forgotten_at IS NULL") { $0.int(0) } ?? 0
                }
            let nodes = try database.rows(
                """
                SELECT id, agreement_key, label, last_seen, valid, unproved, suspect, lost, sealed_bytes,
                    (SELECT min(proven_at) FROM replica_rows INDEXED BY rows_by_proof WHERE node = nodes.key AND state <= 2),
                    silent, owes_proof, missed_at, ifnull((SELECT profile FROM node_profiles WHERE node = nodes.id), x''),
                    store, wholes
                FROM nodes ORDER BY id
                """
            ) { (row) throws(DatabaseError) in
                var counts = ReplicaCounts()
                counts.valid = row.int(4)
                counts.unproved = row.int(5)
                counts.suspect = row.int(6)
                counts.lost = row.int(7)
                var profile = WireReader(row.bytes(13))
                let holder = NodeSummary(
                    node: try NodeRows.node(row), replicas: counts, sealedBytes: row.integer(8),
                    oldestProof: row.optionalTime(9), silence: NodeRows.silence(row, from: 10),
                    profile: try? NodeProfile(from: &profile))
                return (holder: holder, role: StoreRole(rawValue: row.int(14)), wholes: row.int(15))
            }
            summary.byNode = nodes.filter { $0.role == nil }.map(\.holder)
            summary.stores = nodes.compactMap { one in
                one.role.map { StoreSummary(one.holder, role: $0, wholeChunks: one.wholes) }
            }
            for node in summary.byNode {
                summary.replicas.valid += node.replicas.valid
                summary.replicas.unproved += node.replicas.unproved
                summary.replicas.suspect += node.replicas.suspect
                summary.replicas.lost += node.replicas.lost
            }
            return summary
        }
    }
}
