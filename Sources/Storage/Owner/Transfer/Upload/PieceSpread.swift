import QuloudCore

/// Which copies of a chunk's pieces count: pure. Each node counts for one of them, or its loss would be that of several. What does not count
/// can still be fetched: whoever needs it asks everybody.
enum PieceSpread {
    /// - Parameters:
    ///   - found: who has each piece.
    ///   - taken: nodes that count for another piece.
    static func choose(_ found: [ChunkID: [NodeID]], besides taken: Set<NodeID> = []) -> [ChunkID: NodeID] {
        var pieces: [NodeID: ChunkID] = [:]
        /// Moves other pieces to their other nodes where that makes room, so that as many count as can.
        func place(_ piece: ChunkID, without tried: inout Set<NodeID>) -> Bool {
            let nodes = found[piece, default: []].sorted()
            for node in nodes.filter({ pieces[$0] == nil }) + nodes where tried.insert(node).inserted {
                if let other = pieces[node], !place(other, without: &tried) { continue }
                pieces[node] = piece
                return true
            }
            return false
        }
        // What few have comes first.
        for (piece, _) in found.sorted(by: { ($0.value.count, $0.key) < ($1.value.count, $1.key) }) {
            var tried = taken
            _ = place(piece, without: &tried)
        }
        return Dictionary(uniqueKeysWithValues: pieces.map { ($0.value, $0.key) })
    }
}
