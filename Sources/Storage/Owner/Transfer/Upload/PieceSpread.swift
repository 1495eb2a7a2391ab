import QuloudCore

/// Which copies of a chunk's pieces count: pure. Each node counts for one of them, or its loss would be that of several. What does not count
/// can still be fetched: whoever needs it asks everybody.
enum PieceSpread {
    /// - Parameters:
    ///   - found: who has each piece.
    ///   - taken: nodes that count for another piece.
    static func choose(_ found: [ChunkID: [NodeID]], besides taken: Set<NodeID> = []) -> [ChunkID: NodeID] {
        var (taken, chosen) = (taken, [ChunkID: NodeID]())
        // What few have comes first.
        for (piece, nodes) in found.sorted(by: { ($0.value.count, $0.key) < ($1.value.count, $1.key) }) {
            guard let node = nodes.sorted().first(where: { !taken.contains($0) }) else { continue }
            chosen[piece] = node
            taken.insert(node)
        }
        return chosen
    }
}
