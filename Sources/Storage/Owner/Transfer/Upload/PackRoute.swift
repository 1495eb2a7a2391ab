import QuloudCore

/// Sends a pack's worth of chunks to the same holders, so that they lie together there and share their rows in the
/// catalog: pure. It does so by keeping what `CandidateOrder` goes by.
struct PackRoute: Sendable {
    /// How busy each holder was when the pack began.
    let outstanding: [NodeID: Int]
    private var draws: [NodeID: Double] = [:]
    private var bytes = 0
    private var chunks = 0
    /// Bytes that the run sent by earlier routes.
    private var earlier = 0

    init(outstanding: [NodeID: Int] = [:]) { self.outstanding = outstanding }

    /// - Parameter fresh: uniform in `0 ..< 1`; called once for each node.
    mutating func draw(for node: NodeID, fresh: () -> Double) -> Double {
        let draw = draws[node] ?? fresh()
        draws[node] = draw
        return draw
    }

    /// A chunk takes this route; or a piece, which counts as a whole chunk of its size if it is the first.
    mutating func add(_ chunk: CatalogChunk) {
        guard chunk.piece?.number ?? 0 == 0 else { return }
        bytes += chunk.sealedSize
        chunks += 1
    }

    /// Routes grow with the run. On a single route, a short run would wait for the uplinks of the few holders that pass
    /// its chunks on, while the others idle.
    func isFull(_ policy: PlacementPolicy) -> Bool {
        let most = min(policy.packBytes, max(1 << 20, earlier / 4))
        return bytes >= most || chunks >= policy.packChunks
    }

    func next(outstanding: [NodeID: Int]) -> PackRoute {
        var next = PackRoute(outstanding: outstanding)
        next.earlier = earlier + bytes
        return next
    }
}
