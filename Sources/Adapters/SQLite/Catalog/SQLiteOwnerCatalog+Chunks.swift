package import QuloudCore

extension SQLiteOwnerCatalog: ChunkCatalog {
    private static let columns = """
        id, fingerprint, content_key, plain_size, sealed_size, purpose, quorum, live, created_at, level, library, epoch, successor,
        needed, number, kept, \(ReachRows.column)
        """

    private static let hasFingerprint =
        "fingerprint IS NOT NULL AND substr(fingerprint, 1, 5) = substr(?1, 1, 5) AND fingerprint = ?1"

    private static func chunk(_ row: Row) throws(DatabaseError) -> CatalogChunk {
        var chunk = CatalogChunk(
            id: try row.id(0), epoch: EpochID(row.bits(11)), fingerprint: row.isNull(1) ? nil : try row.id(1),
            contentKey: try row.bytes32(2), plainSize: row.int(3), sealedSize: row.int(4), purpose: try row.choice(5),
            recipe: recipe(row), quorum: row.int(6), liveReplicas: row.int(7), createdAt: row.time(8))
        chunk.storeCopies = row.int(15)
        chunk.reach = ReachRows.reach(row.text(16))
        chunk.successor = row.isNull(12) ? nil : try row.id(12)
        chunk.pieces = PieceCounts(needed: row.int(13), total: chunk.quorum)
        return chunk
    }

    /// Nil for the number of a piece.
    static func chunk(numbered number: Int64, _ database: Database) throws(DatabaseError) -> CatalogChunk? {
        try database.first("SELECT \(columns) FROM chunks WHERE number = ?", .integer(number), map: chunk)
    }

    private static func recipe(_ row: Row) -> SealingRecipe? {
        guard !row.isNull(9) else { return nil }
        return row.int(9) == 0 ? .stored : .zstd(level: row.int(9), library: UInt32(clamping: row.integer(10)))
    }

    private static func level(_ recipe: SealingRecipe?) -> Value {
        switch recipe {
        case nil: .null
        case .stored: .integer(0)
        case .zstd(let level, _): .integer(level)
        }
    }

    private static func library(_ recipe: SealingRecipe?) -> Value {
        guard case .zstd(_, let library) = recipe else { return .null }
        return .integer(Int64(library))
    }

    package func chunks(
        with fingerprints: [Fingerprint]
    ) throws(CatalogError) -> [Fingerprint: CatalogChunk] {
        try read { (database) throws(DatabaseError) in
            var found: [Fingerprint: CatalogChunk] = [:]
            for fingerprint in fingerprints where found[fingerprint] == nil {
                found[fingerprint] = try database.first(
                    "SELECT \(Self.columns) FROM chunks WHERE \(Self.hasFingerprint)", .id(fingerprint), map: Self.chunk
                )
            }
            return found
        }
    }

    package func chunks(_ ids: [ChunkID]) throws(CatalogError) -> [ChunkID: CatalogChunk] {
        try read { (database) throws(DatabaseError) in
            var found: [ChunkID: CatalogChunk] = [:]
            var numbers = ChunkNumbers(of: ids, in: database)
            var pieces = PieceReader(database)
            for id in ids where found[id] == nil {
                guard let number = try numbers.number(of: id) else { continue }
                found[id] = try Self.chunk(numbered: number, database)
                if found[id] == nil { found[id] = try pieces.piece(numbered: number) }
            }
            return found
        }
    }

    package func pieces(of chunks: [ChunkID]) throws(CatalogError) -> [ChunkID: [CatalogChunk]] {
        try read { (database) throws(DatabaseError) in
            // Where there are none at all, nothing is looked for.
            let some = try database.first("SELECT 1 FROM pieces LIMIT 1") { $0.int(0) }
            guard some != nil else { return [:] }
            var found: [ChunkID: [CatalogChunk]] = [:]
            var numbers = ChunkNumbers(of: chunks, in: database)
            var reader = PieceReader(database)
            for chunk in chunks where found[chunk] == nil {
                guard let number = try numbers.number(of: chunk) else { continue }
                let pieces = try reader.pieces(of: number)
                if !pieces.isEmpty { found[chunk] = pieces }
            }
            return found
        }
    }

    package func prepare(_ chunks: [PreparedChunk]) throws(CatalogError) {
        try write { (database) throws(DatabaseError) in
            var directories = DirectoryKeys(database)
            for prepared in chunks {
                let number = try Self.insert(prepared.chunk, database)
                try Self.insert(pieces: prepared.pieces, of: number, database)
                if prepared.wasPlaced {
                    try database.run("UPDATE chunks SET placed = 1 WHERE number = ? AND NOT placed", .integer(number))
                }
                if !prepared.source.isEmpty {
                    try database.run("DELETE FROM sources WHERE chunk = ?", .integer(number))
                }
                for (position, part) in prepared.source.enumerated() {
                    try Self.insert(part, at: position, of: number, &directories, database)
                }
            }
        }
    }

    private static func insert(pieces: [CatalogChunk], of number: Int64, _ database: Database) throws(DatabaseError) {
        guard !pieces.isEmpty, let whole = try chunk(numbered: number, database) else { return }
        var seen: Set<ChunkID> = []
        var unknown: [CatalogChunk] = []
        for piece in pieces where seen.insert(piece.id).inserted {
            if try ChunkNumbers.number(of: piece.id, in: database) == nil { unknown.append(piece) }
        }
        try PieceRow.insert(unknown, of: whole, numbered: number, database)
    }

    /// Returns the number of the chunk.
    private static func insert(_ chunk: CatalogChunk, _ database: Database) throws(DatabaseError) -> Int64 {
        guard let known = try ChunkNumbers.number(of: chunk.id, in: database) else {
            let fingerprint = try free(chunk.fingerprint, database)
            let number = try ChunkNumbers.add([chunk.id], to: database)
            try database.run(
                """
                INSERT INTO chunks (number, id, fingerprint, content_key, plain_size, sealed_size, purpose, quorum,
                    created_at, level, library, epoch, needed, reach)
                VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)
                """,
                .integer(number), .id(chunk.id), .id(fingerprint), .bytes32(chunk.contentKey),
                .integer(chunk.plainSize),
                .integer(chunk.sealedSize), .integer(Int64(chunk.purpose.rawValue)), .integer(chunk.quorum),
                .time(chunk.createdAt), level(chunk.recipe), library(chunk.recipe), .bits(chunk.epoch.value),
                .integer(chunk.pieces?.needed ?? 0), .integer(try ReachRows.key(of: chunk.reach, database)))
            return number
        }
        try ReachRows.change(known, database) { $0.union(chunk.reach) }
        let lacksFingerprint = try database.first(
            "SELECT fingerprint IS NULL FROM chunks WHERE number = ?", .integer(known)
        ) { $0.int(0) == 1 }
        if lacksFingerprint == true, let fingerprint = try free(chunk.fingerprint, database) {
            try database.run("UPDATE chunks SET fingerprint = ? WHERE number = ?", .id(fingerprint), .integer(known))
        }
        if chunk.recipe != nil {
            try database.run(
                "UPDATE chunks SET level = ?, library = ? WHERE number = ? AND level IS NULL", level(chunk.recipe),
                library(chunk.recipe), .integer(known))
        }
        return known
    }

    /// The fingerprint, taken from the chunk that has it unless that one is still stored somewhere; `nil` if it is.
    private static func free(_ fingerprint: Fingerprint?, _ database: Database) throws(DatabaseError) -> Fingerprint? {
        guard let fingerprint else { return nil }
        let isStored = try database.first(
            "SELECT live >= max(needed, 1) OR kept > 0 FROM chunks WHERE \(hasFingerprint)", .id(fingerprint)
        ) {
            $0.int(0) == 1
        }
        guard let isStored else { return fingerprint }
        guard !isStored else { return nil }
        try database.run("UPDATE chunks SET fingerprint = NULL WHERE \(hasFingerprint)", .id(fingerprint))
        return fingerprint
    }

    private static func insert(
        _ part: SourcePart, at position: Int, of chunk: Int64, _ directories: inout DirectoryKeys, _ database: Database
    ) throws(DatabaseError) {
        var directory = Value.null
        var name = part.path
        if let slash = part.path.lastIndex(of: UInt8(ascii: "/")) {
            directory = .integer(try directories.key(of: Array(part.path[..<slash])))
            name = Array(part.path[(slash + 1)...])
        }
        try database.run(
            "INSERT INTO sources (chunk, position, directory, name, offset, length) VALUES (?, ?, ?, ?, ?, ?)",
            .integer(chunk), .integer(position), directory, .blob(name), .integer(part.offset), .integer(part.length))
    }

    package func noteSuccessors(_ successors: [ChunkID: ChunkID]) throws(CatalogError) {
        try write { (database) throws(DatabaseError) in
            for (chunk, successor) in successors {
                try database.run(
                    "UPDATE chunks SET successor = ?2 WHERE \(ChunkNumbers.hasID)", .id(chunk), .id(successor))
            }
        }
    }

    package func accept(losses: [ChunkID]) throws(CatalogError) {
        try write { (database) throws(DatabaseError) in
            for chunk in losses {
                try database.run(
                    "UPDATE chunks SET placed = 0 WHERE \(ChunkNumbers.hasID) AND live < max(needed, 1) AND kept = 0",
                    .id(chunk))
            }
        }
    }

    package func source(of chunk: ChunkID) throws(CatalogError) -> [SourcePart] {
        try rows(
            """
            SELECT d.path, s.name, s.offset, s.length FROM sources s LEFT JOIN directories d ON d.key = s.directory
            WHERE s.chunk = (SELECT number FROM chunks WHERE \(ChunkNumbers.hasID)) ORDER BY s.position
            """, .id(chunk)
        ) { row in
            let path = row.isNull(0) ? row.bytes(1) : row.bytes(0) + [UInt8(ascii: "/")] + row.bytes(1)
            return SourcePart(path: path, offset: row.integer(2), length: row.int(3))
        }
    }

    package func chunksBelowQuorum(after id: ChunkID?, limit: Int) throws(CatalogError) -> [CatalogChunk] {
        let page = try rows(
            """
            SELECT \(Self.columns) FROM chunks INDEXED BY chunks_under_quorum
            WHERE placed AND \(Schema.isBelowQuorum()) AND number > ? ORDER BY number LIMIT ?
            """, .integer(try place(of: id)), .integer(max(limit, 0))
        ) { (row) throws(DatabaseError) in (chunk: try Self.chunk(row), number: row.integer(14)) }
        if let last = page.last { notePageEnd(last.chunk.id, number: last.number) }
        return page.map(\.chunk)
    }

    package func chunks(
        lackingAt store: NodeID, numbered numbers: Range<Int>, withUnplaced: Bool
    ) throws(CatalogError) -> [CatalogChunk] {
        try rows(
            """
            SELECT \(Self.columns) FROM chunks WHERE number >= ?2 AND number < ?3 AND (placed OR ?4)
                AND NOT EXISTS (SELECT 1 FROM replica_rows WHERE block = chunks.number >> 6 AND \(Self.isOnNode)
                    AND state <= 1 AND mask >> (chunks.number & 63) & 1)
            ORDER BY number
            """, .id(store), .integer(numbers.lowerBound), .integer(numbers.upperBound),
            .integer(withUnplaced ? 1 : 0), map: Self.chunk
        ).filter { $0.reach.includes(store: store) }
    }

    package func setQuorum(to quorum: Int) throws(CatalogError) {
        let known = try read { (database) throws(DatabaseError) in
            try database.first("SELECT least_quorum, usual_quorum FROM totals") { ($0.int(0), $0.int(1)) } ?? (0, 0)
        }
        guard known.0 < quorum || known.1 != quorum else { return }
        try write { (database) throws(DatabaseError) in
            try database.run(
                """
                UPDATE chunks SET quorum = ?1
                WHERE (quorum < ?1 OR (quorum = ?2 AND ?2 > ?1)) AND needed = 0
                """, .integer(quorum), .integer(known.1))
            try database.run("UPDATE totals SET least_quorum = ?1, usual_quorum = ?1", .integer(quorum))
        }
    }

    package func raiseQuorum(of chunks: [ChunkID], to quorum: Int) throws(CatalogError) {
        try write { (database) throws(DatabaseError) in
            var numbers = ChunkNumbers(of: chunks, in: database)
            for chunk in chunks {
                guard let number = try numbers.number(of: chunk) else { continue }
                try database.run(
                    "UPDATE chunks SET quorum = ?1 WHERE number = ?2 AND quorum < ?1 AND needed = 0", .integer(quorum),
                    .integer(number))
            }
        }
    }

    package func keepSealed(_ sealed: [UInt8], of chunk: ChunkID) throws(CatalogError) {
        try change(
            """
            INSERT INTO kept_sealed (id, sealed) VALUES (?, ?)
            ON CONFLICT (id) DO UPDATE SET sealed = excluded.sealed
            """, .id(chunk), .blob(sealed))
    }

    package func sealed(_ chunk: ChunkID) throws(CatalogError) -> [UInt8]? {
        try first("SELECT sealed FROM kept_sealed WHERE id = ?", .id(chunk)) { $0.bytes(0) }
    }

    package func keepPaths(_ lists: [ChunkID: [UInt8]]) throws(CatalogError) {
        try write { (database) throws(DatabaseError) in
            for (part, list) in lists {
                try database.run("INSERT OR IGNORE INTO part_paths (id, list) VALUES (?, ?)", .id(part), .blob(list))
            }
        }
    }

    package func paths(in part: ChunkID) throws(CatalogError) -> [UInt8]? {
        try first("SELECT list FROM part_paths WHERE id = ?", .id(part)) { $0.bytes(0) }
    }
}
