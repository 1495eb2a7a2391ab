package import QuloudCore

extension SQLiteChunkIndex: HeadStore {
    package func keep(
        _ record: [UInt8], for key: HeadKey, vouchedBy holdings: [Voucher], replacing old: [UInt8]?,
        at moment: Timestamp
    ) throws(ChunkIndexError) -> Bool {
        try write { (database) throws(DatabaseError) in
            let kept = try database.first("SELECT record FROM heads WHERE key = ?", .id(key)) { $0.bytes(0) }
            let here = try Self.present(holdings, packRows(database))
            guard !here.isEmpty, kept == old else { return false }
            if kept != nil, kept != record { try Self.remember(key, at: moment, database) }
            for other in try Self.heads(losing: here, besides: key, database) {
                try Self.remember(other, at: moment, database)
            }
            // A head goes when its last voucher does: this one is put back.
            for holding in here { try database.run("DELETE FROM head_vouchers WHERE holding = ?", .id(holding)) }
            try database.run("DELETE FROM head_vouchers WHERE head = ?", .id(key))
            for holding in here {
                try database.run("INSERT INTO head_vouchers (holding, head) VALUES (?, ?)", .id(holding), .id(key))
            }
            try database.run(
                "INSERT INTO heads (key, record) VALUES (?, ?) ON CONFLICT (key) DO UPDATE SET record = excluded.record",
                .id(key), .blob(record))
            return true
        }
    }

    /// Heads that only these vouch for.
    private static func heads(
        losing holdings: Set<HoldingKey>, besides key: HeadKey, _ database: Database
    ) throws(DatabaseError) -> [HeadKey] {
        var losing: [HeadKey: Int] = [:]
        for holding in holdings {
            let head = try database.first("SELECT head FROM head_vouchers WHERE holding = ?", .id(holding)) {
                (row) throws(DatabaseError) in try row.id(0, as: HeadKey.self)
            }
            if let head, head != key { losing[head, default: 0] += 1 }
        }
        var lost: [HeadKey] = []
        for (head, count) in losing {
            let all = try database.first("SELECT count(*) FROM head_vouchers WHERE head = ?", .id(head)) { $0.int(0) }
            if all == count { lost.append(head) }
        }
        return lost
    }

    /// Notes what is kept for a key, which is about to go; one a day.
    private static func remember(_ key: HeadKey, at moment: Timestamp, _ database: Database) throws(DatabaseError) {
        try database.run(
            "DELETE FROM earlier_heads WHERE key = ? AND replaced_at < ?", .id(key),
            .time(moment.advanced(by: .zero - Limits.earlierHeadsFor)))
        let isKnown = try database.first(
            "SELECT 1 FROM earlier_heads WHERE key = ? AND replaced_at >= ? LIMIT 1", .id(key),
            .time(moment.advanced(by: .zero - .seconds(86_400)))
        ) { _ in true }
        guard isKnown != true else { return }
        try database.run(
            "INSERT INTO earlier_heads (key, record, replaced_at) SELECT key, record, ? FROM heads WHERE key = ?",
            .time(moment), .id(key))
        try database.run(
            "INSERT INTO earlier_vouchers (holding, head) SELECT holding, ? FROM head_vouchers WHERE head = ?",
            .integer(database.lastInsertedKey), .id(key))
    }

    package func earlierHeads(for key: HeadKey) throws(ChunkIndexError) -> [[UInt8]] {
        try rows(
            "SELECT record FROM earlier_heads WHERE key = ? ORDER BY replaced_at DESC", .id(key)
        ) { $0.bytes(0) }
    }

    private static func present(_ vouchers: [Voucher], _ rows: PackRows) throws(DatabaseError) -> Set<HoldingKey> {
        var present: Set<HoldingKey> = []
        for voucher in vouchers {
            let found =
                if let chunk = voucher.chunk {
                    try rows.holdings(of: chunk)
                } else {
                    try rows.holdings(in: BlobPlace(alone: voucher.key).pack)
                }
            if found.contains(where: { $0.key == voucher.key }) { present.insert(voucher.key) }
        }
        return present
    }

    package func head(for key: HeadKey) throws(ChunkIndexError) -> [UInt8]? {
        try first("SELECT record FROM heads WHERE key = ?", .id(key)) { $0.bytes(0) }
    }
}
