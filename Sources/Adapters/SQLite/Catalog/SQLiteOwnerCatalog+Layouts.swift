package import QuloudCore

extension SQLiteOwnerCatalog: LayoutCatalog {
    package func stretchVersions() throws(CatalogError) -> [Int: Int] {
        try dictionary("SELECT number, version FROM stretches") { ($0.int(0), $0.int(1)) }
    }

    package func layouts(in stretch: Int, among marks: BitMask) throws(CatalogError) -> [ChunkLayout: Int64] {
        try read { (database) throws(DatabaseError) in
            var reader = ReplicaReader(database)
            var found: [ChunkLayout: Int64] = [:]
            for position in marks.members {
                let number = Int64(stretch * ChunkStretch.length + position)
                let chunk = try database.first(
                    "SELECT needed, quorum, sealed_size FROM chunks WHERE number = ?",
                    .integer(number)
                ) { (needed: $0.int(0), quorum: $0.int(1), size: $0.integer(2)) }
                guard let chunk else { continue }
                let parts = chunk.needed > 0 ? try PieceRow.all(of: number, database).flatMap(\.numbers) : [number]
                var copies: [[(NodeID, ReplicaState)]] = []
                for part in parts { copies.append(try reader.states(of: part)) }
                let whole = chunk.needed > 0 ? try reader.states(of: number) : []
                found[ChunkLayout(needed: chunk.needed, wanted: chunk.quorum, copies, whole: whole), default: 0] +=
                    chunk.size
            }
            return found
        }
    }

    package func proofs(in stretch: Int, among marks: BitMask) throws(CatalogError) -> [NodeID: ProofCount] {
        try read { (database) throws(DatabaseError) in
            let first = Int64(stretch * ChunkStretch.length)
            var masks: [Int64: UInt64] = [:]
            for (index, byte) in marks.bytes.enumerated() where byte != 0 {
                masks[first >> 6 + Int64(index / 8), default: 0] |= UInt64(byte) << UInt64(index % 8 * 8)
            }
            let pieces = try database.rows(
                "SELECT whole, number, length(ids) / 32 FROM pieces WHERE whole >= ?1 AND whole < ?1 + ?2",
                .integer(first), .integer(ChunkStretch.length)
            ) { (whole: $0.integer(0), numbers: $0.integer(1)..<$0.integer(1) + $0.integer(2)) }
            for row in pieces where marks.contains(Int(row.whole - first)) {
                for number in row.numbers { masks[number >> 6, default: 0] |= 1 << UInt64(number & 63) }
            }
            var reader = ReplicaReader(database)
            var found: [NodeID: ProofCount] = [:]
            for (block, mask) in masks {
                for row in try ReplicaRow.all(in: block, database) where row.standing.state.counts {
                    let count = (row.mask & mask).nonzeroBitCount
                    guard count > 0 else { continue }
                    found[try reader.node(row.node), default: ProofCount()].add(
                        count, row.standing.state, provenAt: row.standing.provenAt)
                }
            }
            return found
        }
    }

    package func lastSettledNumber() throws(CatalogError) -> Int {
        try first("SELECT settled FROM totals") { $0.int(0) } ?? 0
    }

    package func tallies(_ ids: [ChunkID]) throws(CatalogError) -> [ChunkID: [UInt8]] {
        var found: [ChunkID: [UInt8]] = [:]
        for id in ids { found[id] = try first("SELECT tally FROM tallies WHERE id = ?", .id(id)) { $0.bytes(0) } }
        return found
    }

    package func keep(tallies: [ChunkID: [UInt8]]) throws(CatalogError) {
        try write { (database) throws(DatabaseError) in
            for (id, tally) in tallies.sorted(by: { $0.key < $1.key }) {
                try database.run("INSERT OR REPLACE INTO tallies VALUES (?, ?)", .id(id), .blob(tally))
            }
        }
    }
}
