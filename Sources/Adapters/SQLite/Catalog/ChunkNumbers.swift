internal import QuloudCore

/// Finds chunks' numbers by their ids. The index is in random order, but callers name chunks that were uploaded together,
/// so each hit brings its whole block along. Good for one call of the catalog.
struct ChunkNumbers {
    private let database: Database
    private let wanted: Set<ChunkID>
    private var neighbours: [ChunkID: Int64] = [:]
    /// Blocks that were read for one chunk alone, less those that brought more.
    private var misses = 0

    /// A condition for a query on `chunks` with the id as its first parameter.
    static let hasID = "substr(id, 1, 5) = substr(?1, 1, 5) AND id = ?1"

    /// - Parameter ids: all that will be asked for.
    init(of ids: some Sequence<ChunkID>, in database: Database) { (wanted, self.database) = (Set(ids), database) }

    static func number(of id: ChunkID, in database: Database) throws(DatabaseError) -> Int64? {
        try database.first("SELECT number FROM chunks WHERE \(hasID)", .id(id)) { $0.integer(0) }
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
        misses += neighbours.count == before + 1 ? 1 : -1
        return number
    }
}
