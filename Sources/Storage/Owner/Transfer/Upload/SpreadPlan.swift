import QuloudCore

/// What a way of keeping chunks takes, and what it survives: pure.
package struct SpreadPlan: Sendable, Equatable {
    /// `nil` for copies.
    package let pieces: PieceCounts?
    /// On how many nodes a chunk is, and how many of these bring it back.
    package let total, needed: Int
    /// That chunks are spread over.
    package let nodes: Int

    init(copies: Int, over nodes: Int) { (pieces, total, needed, self.nodes) = (nil, copies, 1, nodes) }

    init(_ pieces: PieceCounts, over nodes: Int) {
        (self.pieces, total, needed, self.nodes) = (pieces, pieces.total, pieces.needed, nodes)
    }

    /// Stored bytes for each byte.
    package var factor: Double { Double(total) / Double(needed) }
    package var spare: Int { total - needed }

    /// The chance that some chunk cannot be had while each node is away, or lost, with the same chance and by itself. There are so many chunks
    /// that any nodes, as many as one chunk cannot do without, have one in common: more than `spare` of all nodes are too many.
    package func loss(_ chance: Double) -> Double {
        let chance = min(max(chance, 0), 0.999_999)
        // One after the other: that none is, that one is, and so on.
        var (exactly, sum) = ((0..<nodes).reduce(1.0) { product, _ in product * (1 - chance) }, 0.0)
        for away in 0...nodes {
            if away > spare { sum += exactly }
            exactly *= Double(nodes - away) / Double(away + 1) * chance / (1 - chance)
        }
        return sum
    }

    /// What so many nodes make possible: copies first, then pieces, for all nodes and for all but one, which lost pieces can go to.
    /// - Parameter present: how it is now, if that is possible.
    package static func all(for nodes: Int, and present: PieceCounts? = nil) -> [SpreadPlan] {
        let copies = (2...3).filter { $0 <= nodes }.map { SpreadPlan(copies: $0, over: nodes) }
        let totals = Set([nodes, nodes > 4 ? nodes - 1 : nodes].map { min($0, PieceCounts.totalMax) })
        let counts = totals.flatMap { total in (1...4).compactMap { PieceCounts(needed: total - $0, total: total) } }
        let pieces = Set(counts.filter { $0.needed > 1 } + [present].compactMap(\.self)).filter { $0.total <= nodes }
        return copies
            + pieces.sorted { ($0.total, $0.spare) > ($1.total, $1.spare) }.map { SpreadPlan($0, over: nodes) }
    }

    /// The cheapest that is as safe as three copies, or as the most copies that can be had.
    package static func best(of plans: [SpreadPlan], chance: Double) -> SpreadPlan? {
        guard let measure = plans.last(where: { $0.pieces == nil }) else { return nil }
        let safe = plans.filter { $0.loss(chance) <= measure.loss(chance) * 1.0001 }
        // A piece that is lost needs a place to go to.
        return safe.filter { $0.total < $0.nodes || $0.nodes <= 4 }.min { $0.factor < $1.factor } ?? measure
    }
}
