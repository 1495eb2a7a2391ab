package import QuloudCore

/// Drawing at random, at the same cost however many there are.
extension SQLiteOwnerCatalog {
    /// Each as likely as any other: holders know the ids of what they keep, and could let go of what is hardly ever drawn.
    package func replicas(at positions: [Double]) throws(CatalogError) -> [Replica] {
        try read { (database) throws(DatabaseError) in
            let last = try database.first("SELECT max(number) FROM chunks") { $0.integer(0) } ?? 0
            var drawn: [Replica] = []
            var known: Set<ReplicaID> = []
            for position in positions {
                guard let replica = try Self.replica(at: position, last: UInt64(max(last, 1)), database) else {
                    return []
                }
                if known.insert(replica.id).inserted { drawn.append(replica) }
            }
            return drawn
        }
    }

    /// Places for copies that a chunk is taken to have; those of one with more share these.
    private static let places: UInt64 = 8
    /// A store that counts towards the quorum is in both columns, which only makes its chunks a little likelier.
    private static let copies = "(live * (needed = 0) + kept)"
    /// Tries before the next chunk that has a copy is taken: where nearly all have gone, that is fair enough.
    private static let triesMax = 1000

    /// Some place of some chunk, until there is a copy at it.
    private static func replica(
        at position: Double, last: UInt64, _ database: Database
    ) throws(DatabaseError) -> Replica? {
        var word = position.bitPattern
        func next() -> UInt64 {
            word &+= 0x9E37_79B9_7F4A_7C15
            var mixed = word
            mixed = (mixed ^ (mixed >> 30)) &* 0xBF58_476D_1CE4_E5B9
            mixed = (mixed ^ (mixed >> 27)) &* 0x94D0_49BB_1331_11EB
            return mixed ^ (mixed >> 31)
        }
        for _ in 0..<triesMax {
            let (number, place) = (Int64(next() % last) + 1, next() % places)
            let live = try database.first(
                "SELECT \(copies) FROM chunks WHERE number = ? AND \(copies) > ?", .integer(Int(number)),
                .integer(Int(place))
            ) { $0.integer(0) }
            guard let live else { continue }
            let replicas = try replicas(of: number, database)
            guard !replicas.isEmpty else { continue }
            return replicas[
                Int(live > min(places, UInt64(replicas.count)) ? next() % UInt64(replicas.count) : place)
                    % replicas.count]
        }
        let rest = "SELECT number FROM chunks WHERE number >= ? AND \(copies) > 0 ORDER BY number LIMIT 1"
        for start in [Int64(next() % last) + 1, 0] {
            guard let number = try database.first(rest, .integer(Int(start)), map: { $0.integer(0) }) else { continue }
            return try replicas(of: number, database).first
        }
        return nil
    }

    private static func replicas(of chunk: Int64, _ database: Database) throws(DatabaseError) -> [Replica] {
        let id = try database.first("SELECT id FROM chunks WHERE number = ?", .integer(chunk)) {
            (row) throws(DatabaseError) in try row.id(0, as: ChunkID.self)
        }
        guard let id else { return [] }
        var reader = ReplicaReader(database)
        return try reader.replicas(of: id, number: chunk).filter(\.state.counts)
    }
}
