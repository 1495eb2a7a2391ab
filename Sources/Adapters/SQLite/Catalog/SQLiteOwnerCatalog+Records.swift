package import QuloudCore

extension SQLiteOwnerCatalog: RecordCatalog {
    package func note(_ records: [NodeID: NodeRecord], on day: Int) throws(CatalogError) {
        try write { (database) throws(DatabaseError) in
            for (node, record) in records {
                try database.run(
                    """
                    INSERT INTO node_days VALUES (?, ?, ?, ?, ?, ?, ?, ?)
                    ON CONFLICT (day, node) DO UPDATE SET proofs = proofs + excluded.proofs,
                        failures = failures + excluded.failures, answered = answered + excluded.answered,
                        missed = missed + excluded.missed, challenges = challenges + excluded.challenges,
                        milliseconds = milliseconds + excluded.milliseconds
                    """,
                    .id(node), .integer(day), .integer(record.proofs), .integer(record.failures),
                    .integer(record.answered), .integer(record.missed), .integer(record.challenges),
                    .integer(record.milliseconds))
            }
            try database.run("DELETE FROM node_days WHERE day <= ?", .integer(day - RecordRule.days))
        }
    }

    package func note(_ profiles: [NodeID: NodeProfile]) throws(CatalogError) {
        try write { (database) throws(DatabaseError) in
            for (node, profile) in profiles {
                var writer = WireWriter()
                profile.write(to: &writer)
                try database.run(
                    """
                    INSERT INTO node_profiles VALUES (?, ?)
                    ON CONFLICT (node) DO UPDATE SET profile = excluded.profile WHERE profile <> excluded.profile
                    """, .id(node), .blob(writer.bytes))
            }
        }
    }

    package func records(since day: Int) throws(CatalogError) -> [NodeID: NodeRecord] {
        try dictionary(
            """
            SELECT node, sum(proofs), sum(failures), sum(answered), sum(missed), sum(challenges), sum(milliseconds)
            FROM node_days WHERE day >= ? GROUP BY node
            """, .integer(day)
        ) { (row) throws(DatabaseError) in
            (try row.id(0) as NodeID, Self.record(row))
        }
    }

    package func dailyRecords(since day: Int) throws(CatalogError) -> [Int: [NodeID: NodeRecord]] {
        try read { (database) throws(DatabaseError) in
            var days: [Int: [NodeID: NodeRecord]] = [:]
            let rows = try database.rows(
                """
                SELECT node, proofs, failures, answered, missed, challenges, milliseconds, day FROM node_days WHERE day >= ?
                """, .integer(day)
            ) { (row) throws(DatabaseError) in (day: row.int(7), node: try row.id(0) as NodeID, Self.record(row)) }
            for (day, node, record) in rows { days[day, default: [:]][node] = record }
            return days
        }
    }

    package func proofs(
        on node: NodeID, after start: Timestamp, upTo end: Timestamp
    ) throws(CatalogError) -> Int {
        try first(
            """
            SELECT ifnull(sum(count), 0) FROM replica_rows INDEXED BY rows_by_proof
            WHERE state <= 2 AND node = (SELECT key FROM nodes WHERE id = ?) AND proven_at > ? AND proven_at <= ?
            """, .id(node), .time(start), .time(end)
        ) { $0.int(0) } ?? 0
    }

    private static func record(_ row: Row) -> NodeRecord {
        var record = NodeRecord()
        (record.proofs, record.failures) = (row.int(1), row.int(2))
        (record.answered, record.missed) = (row.int(3), row.int(4))
        (record.challenges, record.milliseconds) = (row.int(5), row.integer(6))
        return record
    }
}
