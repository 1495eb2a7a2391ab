internal import QuloudCore
import QuloudCrypto

/// Reads holdings from the rows of their packs.
struct PackRows {
    /// What the entries in one mask have in common.
    struct Standing: Hashable {
        let state: Holding.State
        let leaseUntil: Timestamp
        let trashedUntil: Timestamp?
        let guardedUntil: Timestamp?
        let memberTag: [UInt8]?
        let terms: [UInt8]
        let overhead: Int?
    }

    static let positionBits: Int64 = 16

    let database: Database
    let keys: NodeKeys?
    let derived: DerivedKeys

    /// The numbers that the entries and standings of a pack may have.
    static func numbers(in pack: Int64) -> ClosedRange<Int64> {
        pack << positionBits...((pack + 1) << positionBits) - 1
    }

    static func position(_ entry: Int64) -> Int { Int(entry & (1 << positionBits - 1)) }

    func number(of pack: PackID) throws(DatabaseError) -> Int64? {
        try database.first("SELECT number FROM packs WHERE name = ?", .id(pack)) { $0.integer(0) }
    }

    /// By position.
    func holdings(in pack: Int64) throws(DatabaseError) -> [Int: Holding] {
        try holdings(numbered: Self.numbers(in: pack))
    }

    func entries(of chunk: ChunkID) throws(DatabaseError) -> [Int64] {
        try database.rows(
            """
            SELECT number FROM entries INDEXED BY entries_by_chunk
            WHERE substr(chunk, 1, 5) = substr(?1, 1, 5) AND chunk = ?1
            """, .id(chunk)
        ) { $0.integer(0) }
    }

    /// In order of key.
    func holdings(of chunk: ChunkID) throws(DatabaseError) -> [Holding] {
        var found: [Holding] = []
        for entry in try entries(of: chunk) { found += try holdings(numbered: entry...entry).values }
        return found.sorted { $0.key < $1.key }
    }

    /// In order of offset.
    func holdings(in pack: PackID) throws(DatabaseError) -> [Holding] {
        guard let number = try number(of: pack) else { return [] }
        return try holdings(in: number).values.sorted { $0.place < $1.place }
    }

    /// The holdings in one standing's mask, in order of position.
    func holdings(ofStanding number: Int64, _ mask: BitMask) throws(DatabaseError) -> [Holding] {
        let all = try holdings(in: number >> Self.positionBits)
        return mask.members.compactMap { all[$0] }
    }

    /// By position; the entries must be of one pack.
    func holdings(numbered entries: ClosedRange<Int64>) throws(DatabaseError) -> [Int: Holding] {
        let number = entries.lowerBound >> Self.positionBits
        let pack = try database.first("SELECT name FROM packs WHERE number = ?", .integer(number)) {
            (row) throws(DatabaseError) in try row.id(0, as: PackID.self)
        }
        let standings = try standings(in: number)
        let found = try database.rows(
            "SELECT number, chunk, key, size, block, terms, group_tag, stored_at FROM entries WHERE number BETWEEN ? AND ?",
            .integer(entries.lowerBound), .integer(entries.upperBound)
        ) { (row) throws(DatabaseError) -> (Int, Holding) in
            let position = Self.position(row.integer(0))
            guard let pack, let standing = standings.first(where: { $0.mask.contains(position) })?.standing else {
                throw row.malformed(0)
            }
            return (position, try holding(row, in: pack, standing))
        }
        return Dictionary(found, uniquingKeysWith: { $1 })
    }

    func standings(in pack: Int64) throws(DatabaseError) -> [(number: Int64, mask: BitMask, standing: Standing)] {
        let numbers = Self.numbers(in: pack)
        return try database.rows(
            """
            SELECT number, mask, state, lease_until, trashed_until, guarded_until, member_tag, terms, overhead
            FROM standings WHERE number BETWEEN ? AND ?
            """, .integer(numbers.lowerBound), .integer(numbers.upperBound)
        ) { (row) throws(DatabaseError) in
            let standing = Standing(
                state: try row.choice(2), leaseUntil: row.time(3), trashedUntil: row.optionalTime(4),
                guardedUntil: row.optionalTime(5), memberTag: row.isNull(6) ? nil : row.bytes(6), terms: row.bytes(7),
                overhead: row.isNull(8) ? nil : row.int(8))
            return (row.integer(0), BitMask(bytes: row.bytes(1)), standing)
        }
    }

    /// Nil where the terms do not give it.
    func derivedKey(of chunk: ChunkID, own terms: [UInt8]) -> HoldingKey? {
        keys.flatMap { derived.key(of: chunk, own: terms, by: $0) }
    }

    private func holding(_ row: Row, in pack: PackID, _ standing: Standing) throws(DatabaseError) -> Holding {
        let (chunk, size, terms) = (try row.id(1, as: ChunkID.self), row.int(3), row.bytes(5))
        let block = try row.number(4, as: UInt32.self)
        // Damaged terms give no key, and the row still needs a name by which it can be replaced.
        let key =
            row.isNull(2)
            ? derivedKey(of: chunk, own: terms) ?? HoldingKey(SHA256.hash(chunk.value.bytes + terms)) : try row.id(2)
        return Holding(
            key: key, chunk: chunk, size: size, storedSize: standing.overhead.map { size &+ $0 } ?? 0,
            sealedTerms: terms + standing.terms, groupTag: row.isNull(6) ? nil : row.bytes(6),
            leaseUntil: standing.leaseUntil, storedAt: row.time(7), state: standing.state,
            trashedUntil: standing.trashedUntil, guardedUntil: standing.guardedUntil, memberTag: standing.memberTag,
            place: BlobPlace(pack, at: Int64(block) * Int64(BlobPlace.alignment)))
    }
}

extension PackRows.Standing {
    init(_ holding: Holding) {
        self.init(
            state: holding.state, leaseUntil: holding.leaseUntil, trashedUntil: holding.trashedUntil,
            guardedUntil: holding.guardedUntil, memberTag: holding.memberTag,
            terms: RowTerms.split(holding.sealedTerms).shared,
            overhead: holding.storedSize == 0 ? nil : holding.storedSize - holding.size)
    }
}
