import QuloudCore

/// The pieces of one chunk while they are placed, each at a node of its own: pure.
struct PieceFamily: Sendable {
    private let counts: PieceCounts
    /// Being placed, or placed by this run.
    let pieces: [ChunkID]
    /// That have a piece.
    private(set) var nodes: Set<NodeID>
    /// Pieces that nodes have.
    private var there: Int
    private var open: Int
    private var begun = 0

    init?(of missing: MissingPieces, _ orders: [Placer.Order]) {
        guard let counts = missing.whole.pieces else { return nil }
        self.counts = counts
        pieces = orders.map(\.chunk.id)
        nodes = orders.reduce(into: []) { $0.formUnion($1.excluded) }
        there = missing.known
        open = orders.count
    }

    /// How many pieces began before this one.
    mutating func next() -> Int {
        defer { begun += 1 }
        return begun
    }

    /// Nodes that are not to get another piece: those that have one, or were asked to take one.
    func taken(by flights: [ChunkID: Placer.Flight]) -> Set<NodeID> {
        pieces.reduce(into: nodes) { taken, piece in
            if let flight = flights[piece] { taken.formUnion(flight.placement.asked) }
        }
    }

    mutating func noteHolder(_ node: NodeID) { nodes.insert(node) }

    /// What is said of the whole chunk once the last piece is settled.
    mutating func settle(placed: Int) -> Placer.Outcome? {
        there += placed
        open -= 1
        return open > 0 ? nil : Placer.Outcome(nodes: there, wanted: counts.total, needed: counts.needed)
    }
}
