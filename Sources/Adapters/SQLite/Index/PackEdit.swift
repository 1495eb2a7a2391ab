internal import QuloudCore

/// Changes holdings within one transaction. Entries are written at once, and standings by `finish`.
struct PackEdit {
    private let rows: PackRows
    private var database: Database { rows.database }
    /// The packs that were touched: their holdings by position, and the positions by key.
    private var packs: [Int64: [Int: Holding]] = [:]
    private var positions: [Int64: [HoldingKey: Int]] = [:]

    /// Entries whose sizes may differ from what their standings have summed up.
    private var rewritten: Set<Int64> = []

    init(_ rows: PackRows) { self.rows = rows }

    mutating func put(_ holding: Holding) throws(DatabaseError) {
        let pack = try record(holding.place.pack)
        let old = try find(holding, near: pack)
        if let old, old.holding.place == holding.place {
            if !Self.haveOneEntry(old.holding, holding) { try writeEntry(holding, at: old.position, in: pack) }
            packs[pack]?[old.position] = holding
            return
        }
        if let old { try drop(old) }
        let position = (packs[pack]?.keys.max() ?? -1) + 1
        guard position >> PackRows.positionBits == 0 else { throw DatabaseError(.failed, "a pack has too many blobs") }
        try writeEntry(holding, at: position, in: pack)
        packs[pack]?[position] = holding
        positions[pack]?[holding.key] = position
    }

    mutating func remove(_ holding: Holding) throws(DatabaseError) {
        guard let old = try find(holding, near: try rows.number(of: holding.place.pack)) else { return }
        try drop(old)
        try database.run("DELETE FROM head_vouchers WHERE holding = ?", .id(holding.key))
        try database.run("DELETE FROM earlier_vouchers WHERE holding = ?", .id(holding.key))
    }

    /// Writes one standing for each set of holdings that stand alike, and leaves those alone that are right.
    func finish() throws(DatabaseError) {
        for (pack, holdings) in packs.sorted(by: { $0.key < $1.key }) {
            var wanted = Dictionary(grouping: holdings) { PackRows.Standing($0.value) }
            for old in try rows.standings(in: pack) {
                if let members = wanted[old.standing], BitMask(members.map(\.key)) == old.mask,
                    !members.contains(where: { rewritten.contains(pack << PackRows.positionBits + Int64($0.key)) })
                {
                    wanted[old.standing] = nil
                } else {
                    try database.run("DELETE FROM standings WHERE number = ?", .integer(old.number))
                }
            }
            for (standing, members) in wanted { try insert(standing, of: members, in: pack) }
        }
    }

    func apply(_ change: PackChange) throws(DatabaseError) {
        switch change {
        case .length(let pack, let length):
            let number = try record(pack)
            try database.run("UPDATE packs SET length = ? WHERE number = ?", .integer(length), .integer(number))
        case .dead(let pack, let blobs, let bytes):
            try database.run(
                """
                UPDATE packs SET dead_blobs = max(0, dead_blobs + ?), dead_bytes = max(0, dead_bytes + ?) WHERE name = ?
                """, .integer(blobs), .integer(bytes), .id(pack))
        case .read(let pack, let moment):
            try database.run("UPDATE packs SET read_at = ? WHERE name = ?", .time(moment), .id(pack))
        case .removed(let pack):
            try database.run(
                """
                DELETE FROM packs WHERE name = ? AND NOT EXISTS
                    (SELECT 1 FROM entries e WHERE e.number BETWEEN packs.number << 16 AND (packs.number << 16) + 65535)
                """, .id(pack))
        }
    }

    private typealias Found = (pack: Int64, position: Int, holding: Holding)

    /// Looks in its own pack first, which spares a renewal a seek for each chunk.
    private mutating func find(_ holding: Holding, near pack: Int64?) throws(DatabaseError) -> Found? {
        if let pack, let found = try find(holding.key, in: pack) { return found }
        let entries = try rows.entries(of: holding.chunk)
        for entry in entries {
            if let found = try find(holding.key, in: entry >> PackRows.positionBits) { return found }
        }
        return nil
    }

    private mutating func find(_ key: HoldingKey, in pack: Int64) throws(DatabaseError) -> Found? {
        if packs[pack] == nil {
            let holdings = try rows.holdings(in: pack)
            packs[pack] = holdings
            positions[pack] = Dictionary(holdings.map { ($0.value.key, $0.key) }, uniquingKeysWith: min)
        }
        guard let position = positions[pack]?[key], let holding = packs[pack]?[position] else { return nil }
        return (pack, position, holding)
    }

    private mutating func drop(_ old: Found) throws(DatabaseError) {
        let entry = old.pack << PackRows.positionBits + Int64(old.position)
        try database.run("DELETE FROM entries WHERE number = ?", .integer(entry))
        try apply(.dead(old.holding.place.pack, blobs: 1, bytes: Int64(old.holding.storedSize)))
        packs[old.pack]?[old.position] = nil
        positions[old.pack]?[old.holding.key] = nil
    }

    /// The pack's number.
    private func record(_ pack: PackID) throws(DatabaseError) -> Int64 {
        if let number = try rows.number(of: pack) { return number }
        try database.run("INSERT INTO packs (name) VALUES (?)", .id(pack))
        return database.lastInsertedKey
    }

    private static func haveOneEntry(_ one: Holding, _ other: Holding) -> Bool {
        (one.chunk, one.size, one.groupTag, one.storedAt) == (other.chunk, other.size, other.groupTag, other.storedAt)
            && RowTerms.split(one.sealedTerms).own == RowTerms.split(other.sealedTerms).own
    }

    private mutating func writeEntry(_ holding: Holding, at position: Int, in pack: Int64) throws(DatabaseError) {
        let entry = pack << PackRows.positionBits + Int64(position)
        let terms = RowTerms.split(holding.sealedTerms).own
        let isDerived = rows.derivedKey(of: holding.chunk, own: terms) == holding.key
        try database.run(
            "INSERT OR REPLACE INTO entries VALUES (?, ?, ?, ?, ?, ?, ?, ?)", .integer(entry), .id(holding.chunk),
            isDerived ? .null : .id(holding.key), .integer(holding.size),
            .integer(holding.place.offset / Int64(BlobPlace.alignment)), .blob(terms),
            holding.groupTag.map { .blob($0) } ?? .null, .time(holding.storedAt))
        rewritten.insert(entry)
    }

    /// Its number is that of its first entry.
    private func insert(
        _ standing: PackRows.Standing, of members: [(key: Int, value: Holding)], in pack: Int64
    ) throws(DatabaseError) {
        let positions = members.map(\.key)
        try database.run(
            "INSERT INTO standings VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)",
            .integer(pack << PackRows.positionBits + Int64(positions.min() ?? 0)), .blob(BitMask(positions).bytes),
            .integer(Int64(standing.state.rawValue)), .time(standing.leaseUntil), .time(standing.trashedUntil),
            .time(standing.guardedUntil), standing.memberTag.map { .blob($0) } ?? .null, .blob(standing.terms),
            standing.overhead.map { .integer($0) } ?? .null, .integer(members.count),
            .integer(members.reduce(0) { $0 + $1.value.storedSize }))
    }
}
