internal import QuloudCore

/// Makes pieces of rows. Good for one call of the catalog.
struct PieceReader {
    private let database: Database
    /// By block: a mask for each row of replicas that count towards a quorum.
    private var masks: [Int64: [UInt64]] = [:]

    init(_ database: Database) { self.database = database }

    /// Nil for a number that is no piece's.
    mutating func piece(numbered number: Int64) throws(DatabaseError) -> CatalogChunk? {
        guard let row = try PieceRow.containing(number, database) else { return nil }
        return try pieces(number..<number + 1, in: row).first
    }

    /// In their order.
    mutating func pieces(of whole: Int64) throws(DatabaseError) -> [CatalogChunk] {
        var found: [CatalogChunk] = []
        for row in try PieceRow.all(of: whole, database) { found += try pieces(row.numbers, in: row) }
        return found.sorted { $0.piece?.number ?? 0 < $1.piece?.number ?? 0 }
    }

    private mutating func pieces(_ numbers: Range<Int64>, in row: PieceRow) throws(DatabaseError) -> [CatalogChunk] {
        let whole = try SQLiteOwnerCatalog.chunk(numbered: row.whole, database)
        var found: [CatalogChunk] = []
        for number in numbers {
            guard let whole, var piece = row.piece(number, of: whole) else {
                throw DatabaseError(.damaged, "database \(database.path): a piece has no chunk")
            }
            piece.liveReplicas = try live(number)
            found.append(piece)
        }
        return found
    }

    private mutating func live(_ number: Int64) throws(DatabaseError) -> Int {
        if masks[number >> 6] == nil {
            masks[number >> 6] = try database.rows(
                """
                SELECT mask FROM replica_rows CROSS JOIN nodes ON nodes.key = node
                WHERE block = ? AND state <= 2 AND store <> ?
                """, .integer(number >> 6), .integer(StoreRole.extra.rawValue)
            ) { $0.bits(0) }
        }
        return masks[number >> 6, default: []].count { $0 >> UInt64(number & 63) & 1 == 1 }
    }
}
