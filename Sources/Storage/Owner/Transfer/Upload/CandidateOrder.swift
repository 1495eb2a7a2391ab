import QuloudCore

/// In which order holders are asked to take a chunk: pure.
enum CandidateOrder {
    /// Whoever has the least to do comes first, so that a fast holder takes more than a slow one; of several, whoever draws
    /// best, and those with more room draw better: all fill up alike. Of
    /// the first `count`, no two share a failure domain as long as there are enough domains. Those with bad records come after them, and the silent
    /// last.
    /// - Parameters:
    ///   - outstanding: how many tickets each node has not answered yet.
    ///   - draws: uniform in `0 ..< 1`, one for each candidate.
    ///   - site: the owner's own label. Holders that share it come after all others that answer.
    ///   - strangers: they follow the friends elsewhere, by their draws alone, since speed and room are easy to show.
    static func order(
        _ candidates: [Candidates.Holder], outstanding: [NodeID: Int], count: Int, draws: [Double], site: String = "",
        strangers: Set<NodeID> = []
    ) -> [NodeID] {
        // Room is what a holder says: whoever claims to have endless room gets little more than others.
        let usual = candidates.map(\.freeBytes).sorted().dropFirst(candidates.count / 2).first ?? 0
        func room(_ holder: Candidates.Holder) -> Double { max(1, min(Double(holder.freeBytes), 4 * Double(usual))) }
        func isHere(_ holder: Candidates.Holder) -> Bool { !site.isEmpty && holder.label == site }
        let sorted = zip(candidates, draws).sorted { one, other in
            if one.0.isSilent != other.0.isSilent { return other.0.isSilent }
            if isHere(one.0) != isHere(other.0) { return isHere(other.0) }
            let isStranger = strangers.contains(other.0.node)
            if strangers.contains(one.0.node) != isStranger { return isStranger }
            if one.0.isAvoided != other.0.isAvoided { return other.0.isAvoided }
            if isStranger { return one.1 < other.1 }
            return (outstanding[one.0.node, default: 0], one.1 / room(one.0))
                < (outstanding[other.0.node, default: 0], other.1 / room(other.0))
        }.map(\.0)
        var domains: Set<String> = []
        var first: [NodeID] = []
        var rest: [NodeID] = []
        for candidate in sorted {
            let isNew = candidate.label.isEmpty || domains.insert(candidate.label).inserted
            let isFirst =
                isNew && !candidate.isSilent && !isHere(candidate) && !candidate.isAvoided && first.count < count
                && !strangers.contains(candidate.node)
            if isFirst { first.append(candidate.node) } else { rest.append(candidate.node) }
        }
        return first + rest
    }
}
