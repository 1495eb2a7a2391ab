internal import QuloudCore
import QuloudCrypto

/// Finds the numbers of chunks and pieces by their ids. The index is in random order, but callers name chunks that were
/// uploaded together, so each hit brings its whole block along. Good for one call of the catalog.
struct ChunkNumbers {
    private let database: Database
    private let wanted: Set<ChunkID>
    private var neighbours: [ChunkID: Int64] = [:]
    /// Blocks that were read for one chunk alone, less those that brought more.
    private var misses = 0

    /// A condition for a query on `chunks` with the id as its first parameter.
    static let hasID = "number IN (SELECT number FROM chunk_ids WHERE prefix = substr(?1, 1, 5)) AND id = ?1"

    /// An expression for the highest number of a chunk or piece; 0 without any.
    static let last = """
        max(ifnull((SELECT max(number) FROM chunks), 0),
            ifnull((SELECT number + length(ids) / 32 - 1 FROM pieces ORDER BY number DESC LIMIT 1), 0))
        """

    private static let pieceIDByNumber = pieceID(numbered: "?1")
    private static let numberByID = """
        SELECT number FROM chunk_ids i WHERE prefix = substr(?1, 1, 5)
            AND ?1 = ifnull((SELECT id FROM chunks WHERE number = i.number), (\(pieceID(numbered: "i.number"))))
        """

    /// A query that gives nothing, or an empty blob, if the number is no piece's.
    private static func pieceID(numbered number: String) -> String {
        """
        SELECT substr(ids, (\(number) - number) * 32 + 1, 32) FROM pieces
        WHERE number <= \(number) ORDER BY number DESC LIMIT 1
        """
    }

    /// - Parameter ids: all that will be asked for.
    init(of ids: some Sequence<ChunkID>, in database: Database) { (wanted, self.database) = (Set(ids), database) }

    static func number(of id: ChunkID, in database: Database) throws(DatabaseError) -> Int64? {
        try database.first(numberByID, .id(id)) { $0.integer(0) }
    }

    static func id(of number: Int64, in database: Database) throws(DatabaseError) -> ChunkID? {
        var bytes = try database.first("SELECT id FROM chunks WHERE number = ?", .integer(number)) { $0.bytes(0) }
        if bytes == nil { bytes = try database.first(pieceIDByNumber, .integer(number)) { $0.bytes(0) } }
        return bytes.flatMap { Bytes32($0) }.map { ChunkID($0) }
    }

    static func last(in database: Database) throws(DatabaseError) -> Int64 {
        try database.first("SELECT \(last)") { $0.integer(0) } ?? 0
    }

    /// Gives the next numbers to unknown ids, and returns the first. The caller inserts their row before adding more.
    static func add(_ ids: [ChunkID], to database: Database) throws(DatabaseError) -> Int64 {
        let first = try last(in: database) &+ 1
        for (index, id) in ids.enumerated() {
            try database.run(
                "INSERT INTO chunk_ids VALUES (substr(?, 1, 5), ?)", .id(id), .integer(first &+ Int64(index)))
        }
        return first
    }

    static func remove(_ id: ChunkID, numbered number: Int64, from database: Database) throws(DatabaseError) {
        try database.run(
            "DELETE FROM chunk_ids WHERE prefix = substr(?, 1, 5) AND number = ?", .id(id), .integer(number))
    }

    mutating func number(of id: ChunkID) throws(DatabaseError) -> Int64? {
        if let number = neighbours[id] { return number }
        guard let number = try Self.number(of: id, in: database) else { return nil }
        let before = neighbours.count
        neighbours[id] = number
        guard wanted.count - before > 8, misses < 8 else { return number }
        try database.each("SELECT id, number FROM chunks WHERE number BETWEEN ?1 AND ?1 + 63", .integer(number & ~63)) {
            (row) throws(DatabaseError) in
            let other = try row.id(0, as: ChunkID.self)
            if wanted.contains(other) { neighbours[other] = row.integer(1) }
            return true
        }
        for row in try PieceRow.all(near: number >> 6, database) {
            for (other, number) in zip(row.ids, row.numbers) where wanted.contains(other) { neighbours[other] = number }
        }
        misses += neighbours.count == before + 1 ? 1 : -1
        return number
    }
}
