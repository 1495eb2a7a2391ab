package import QuloudCore

/// Drawing at random, at the same cost however many there are.
extension SQLiteOwnerCatalog {
    /// Each as likely as any other: holders know the ids of what they keep, and could let go of what is hardly ever drawn.
    package func replicas(at positions: [Double]) throws(CatalogError) -> [Replica] {
        try read { (database) throws(DatabaseError) in
            let last = try ChunkNumbers.last(in: database)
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
        var reader = ReplicaReader(database)
        for _ in 0..<triesMax {
            let (number, place) = (Int64(next() % last) + 1, next() % places)
            let live = try database.first(
                "SELECT count(*) FROM replica_rows WHERE block = ?1 >> 6 AND state <= 2 AND mask >> (?1 & 63) & 1",
                .integer(number)
            ) { $0.bits(0) }
            guard let live, live > place, let id = try ChunkNumbers.id(of: number, in: database) else { continue }
            let replicas = try reader.replicas(of: id, number: number).filter(\.state.counts)
            guard !replicas.isEmpty else { continue }
            return replicas[Int(live > places ? next() % live : place) % replicas.count]
        }
        for start in [Int64(next() % last) + 1, 0] {
            let page = try reader.page(
                "replica_rows NOT INDEXED WHERE state <= 2 AND block >= ? ORDER BY block", [.integer(start >> 6)],
                limit: 1, where: { number, _, _ in number >= start })
            if let first = page.first { return first.replica }
        }
        return nil
    }
}
