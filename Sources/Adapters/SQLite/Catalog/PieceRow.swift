internal import QuloudCore
import QuloudCrypto

/// One row of `pieces`: pieces of one chunk that have consecutive numbers, and differ only in their ids and keys.
struct PieceRow {
    /// Of the first piece.
    let number: Int64
    /// The number of their chunk.
    let whole: Int64
    let ids: [ChunkID]
    let sealedSize: Int
    /// Of the first piece, in its chunk.
    private let place: Int
    /// Nil where the keys follow from the chunk's.
    private let contentKey: Bytes32?
    private let plainSize: Int
    private let purpose: ChunkPurpose
    private let createdAt: Timestamp

    private static let columns = "number, whole, ids, sealed_size, piece, content_key, plain_size, purpose, created_at"

    var numbers: Range<Int64> { number..<number + Int64(ids.count) }

    func id(of number: Int64) -> ChunkID { ids[Int(number - self.number)] }

    /// Nil for a number that is no piece's.
    static func containing(_ number: Int64, _ database: Database) throws(DatabaseError) -> PieceRow? {
        let row = try database.first(
            "SELECT \(columns) FROM pieces WHERE number <= ? ORDER BY number DESC LIMIT 1", .integer(number),
            map: PieceRow.init)
        return row?.numbers.contains(number) == true ? row : nil
    }

    static func all(of whole: Int64, _ database: Database) throws(DatabaseError) -> [PieceRow] {
        try database.rows("SELECT \(columns) FROM pieces WHERE whole = ?", .integer(whole), map: PieceRow.init)
    }

    /// Those with a piece in this block of 64 numbers, and perhaps some before it.
    static func all(near block: Int64, _ database: Database) throws(DatabaseError) -> [PieceRow] {
        try database.rows(
            "SELECT \(columns) FROM pieces WHERE number > ?1 - ?2 AND number < ?1 + 64", .integer(block << 6),
            .integer(PieceCounts.totalMax), map: PieceRow.init)
    }

    /// The piece with this number, without its replicas. Nil if its key should follow from a chunk that is not cut.
    func piece(_ number: Int64, of whole: CatalogChunk) -> CatalogChunk? {
        let index = Int(number - self.number)
        guard let key = contentKey ?? PieceCutter(whole)?.key(of: place + index) else { return nil }
        var piece = CatalogChunk(
            id: id(of: number), epoch: whole.epoch, fingerprint: nil, contentKey: key, plainSize: plainSize,
            sealedSize: sealedSize, purpose: purpose, quorum: 1, createdAt: createdAt)
        piece.piece = PiecePlace(place + index, of: whole.id)
        piece.reach = whole.reach
        return piece
    }

    /// Gives new pieces the next numbers: in one row if the chunk, as the catalog has it, is cut into just these.
    static func insert(
        _ pieces: [CatalogChunk], of whole: CatalogChunk, numbered wholeNumber: Int64, _ database: Database
    ) throws(DatabaseError) {
        let isDerived = areDerived(pieces, from: whole)
        for row in isDerived ? [pieces] : pieces.map({ [$0] }) {
            guard let first = row.first else { continue }
            let number = try ChunkNumbers.add(row.map(\.id), to: database)
            try database.run(
                "INSERT INTO pieces (\(columns)) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)", .integer(number),
                .integer(wholeNumber), .blob(row.flatMap(\.id.value.bytes)), .integer(first.sealedSize),
                .integer(first.piece?.number ?? 0), isDerived ? .null : .bytes32(first.contentKey),
                .integer(first.plainSize), .integer(Int64(first.purpose.rawValue)), .time(first.createdAt))
        }
    }

    private static func areDerived(_ pieces: [CatalogChunk], from whole: CatalogChunk) -> Bool {
        guard let cutter = PieceCutter(whole), let first = pieces.first else { return false }
        let shared = (first.plainSize, first.sealedSize, first.purpose, first.createdAt)
        return pieces.enumerated().allSatisfy { place, piece in
            piece.piece?.number == place && piece.contentKey == cutter.key(of: place)
                && (piece.plainSize, piece.sealedSize, piece.purpose, piece.createdAt) == shared
        }
    }
}

extension PieceRow {
    private init(_ row: Row) throws(DatabaseError) {
        let bytes = row.bytes(2)
        let ids = stride(from: 0, to: bytes.count, by: 32).compactMap { Bytes32(bytes[$0...].prefix(32)) }
        guard ids.count * 32 == bytes.count else { throw row.malformed(2) }
        guard row.integer(0) < .max - Int64(ids.count) else { throw row.malformed(0) }
        self.init(
            number: row.integer(0), whole: row.integer(1), ids: ids.map { ChunkID($0) }, sealedSize: row.int(3),
            place: Int(try row.number(4, as: UInt8.self)), contentKey: row.isNull(5) ? nil : try row.bytes32(5),
            plainSize: row.int(6), purpose: try row.choice(7), createdAt: row.time(8))
    }
}
