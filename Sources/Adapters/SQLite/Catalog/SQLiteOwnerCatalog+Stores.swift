package import QuloudCore

extension SQLiteOwnerCatalog {
    package func setRole(_ role: StoreRole?, of store: KnownNode) throws(CatalogError) {
        try write { (database) throws(DatabaseError) in
            if role != nil { try NodeRows.learn(store, database) }
            guard let key = try NodeRows.key(of: store.id, database), try NodeRows.roles(database)[key] != role else {
                return
            }
            let rows = try database.rows(
                "SELECT \(ReplicaRow.columns) FROM replica_rows WHERE node = ?", .integer(key), map: ReplicaRow.init)
            // Out under the old role and in under the new one, so that every counter follows.
            try Self.replace(rows, database) { _ in nil }
            guard let role else { return try Self.forget(store.id, key, database) }
            let end = store.lastSeen.advanced(by: OwnStore.lease)
            try database.run(
                "UPDATE nodes SET store = ?, silent = 0, owes_proof = 0, missed_at = NULL WHERE key = ?",
                .integer(role.rawValue), .integer(key))
            try database.run(
                "UPDATE releases SET lease_until = ?, not_before = 0 WHERE node = ?", .time(end), .integer(key))
            try Self.replace(rows, database) { old in
                var standing = old
                standing.leaseUntil = end
                return standing
            }
        }
    }

    private static func replace(
        _ rows: [ReplicaRow], _ database: Database, by change: (ReplicaRow.Standing) -> ReplicaRow.Standing?
    ) throws(DatabaseError) {
        for page in rows.pages(of: 64) {
            var edit = ReplicaEdit(database)
            for row in page {
                for number in row.numbers { try edit.set(number, at: row.node, to: change(row.standing)) }
            }
            try edit.finish()
        }
    }

    private static func forget(_ node: NodeID, _ key: Int64, _ database: Database) throws(DatabaseError) {
        try database.run("DELETE FROM releases WHERE node = ?", .integer(key))
        try database.run("DELETE FROM head_keepers WHERE node = ?", .id(node))
        try database.run("DELETE FROM nodes WHERE key = ?", .integer(key))
    }
}
