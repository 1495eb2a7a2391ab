import Glibc

/// Merges the search by keyword with the search by meaning: pure. Each gives a passage up to one point.
enum Ranking {
    /// - Parameters:
    ///   - matches: for each phrase of the question, the passages that have it, with their weights.
    ///   - total: the number of passages.
    ///   - similarities: empty without an embedding model.
    static func best(matches: [[Int64: Double]], total: Int, similarities: [Int64: Double], limit: Int) -> [Int64] {
        let scores = coverage(matches, total: total).merging(closeness(similarities), uniquingKeysWith: +)
        return scores.sorted { ($0.value, $1.key) > ($1.value, $0.key) }.prefix(limit).map(\.key)
    }

    /// The share of the question that a passage has, with rare phrases counting more. A phrase that no passage has counts
    /// most, so one common word cannot outweigh the meaning of a question whose other words are absent.
    private static func coverage(_ matches: [[Int64: Double]], total: Int) -> [Int64: Double] {
        let rarities = matches.map { log(1 + (Double(max(total - $0.count, 0)) + 0.5) / (Double($0.count) + 0.5)) }
        let whole = rarities.reduce(0, +)
        var shares: [Int64: Double] = [:]
        for (passages, rarity) in zip(matches, rarities) {
            let most = passages.values.max() ?? 1
            // How often a phrase occurs only orders passages that have the same phrases.
            for (id, weight) in passages { shares[id, default: 0] += rarity / whole * (0.9 + 0.1 * weight / most) }
        }
        return shares
    }

    /// From 0 for an average passage to 1 for the closest, because each model has its own range of cosines.
    private static func closeness(_ similarities: [Int64: Double]) -> [Int64: Double] {
        guard let most = similarities.values.max() else { return [:] }
        let mean = similarities.values.sorted().reduce(0, +) / Double(similarities.count)
        return similarities.filter { $0.value >= mean }.mapValues { most > mean ? ($0 - mean) / (most - mean) : 1 }
    }
}
