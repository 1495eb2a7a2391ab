import QuloudCore
import QuloudCrypto

/// Decides when a delegate acts, how many copies it makes, and where they go.
package enum DelegateRule {
    /// A holder that accepts the token.
    package struct Holder: Sendable, Equatable {
        package var label: String
        package var space: Int64
        /// It is not on the owner's list.
        package var isSpare: Bool

        package init(label: String, space: Int64, isSpare: Bool = false) {
            (self.label, self.space, self.isSpare) = (label, space, isSpare)
        }
    }

    package struct Target: Sendable {
        package let node: NodeID
        /// No holder in the network could be a safer place for the copy.
        package let isIdeal: Bool
    }

    package static let tick: Duration = .seconds(5)
    private static let day: Duration = .seconds(86_400)

    /// How often the owner reports to its delegate, and the delegate checks which holders are online.
    package static func interval(_ terms: RepairToken.Terms) -> Duration {
        min(max(terms.grace / 4, tick), RollCall.every)
    }

    /// An owner that is online repairs by itself, and may be moving or releasing copies on purpose.
    package static func isOwnerAway(unheardFor span: Duration, _ terms: RepairToken.Terms) -> Bool {
        span >= interval(terms) * 3
    }

    /// The time between two passes over the list, unless holders come or go.
    package static func pause(_ terms: RepairToken.Terms, isShort: Bool) -> Duration {
        let usual = max(interval(terms), min(day, terms.auditPeriod, terms.lease / 4))
        return isShort ? min(usual, interval(terms) * 6) : usual
    }

    /// Whether holders read the page at `index` in a regular pass. Each page has its turn once in the audit period.
    package static func reads(pageAt index: Int, inPass pass: Int, _ terms: RepairToken.Terms) -> Bool {
        (index + pass) % max(1, Int(terms.auditPeriod / pause(terms, isShort: false))) == 0
    }

    /// A holder counts until it is lost, even if it is offline or too old to take part.
    package static func missingCopies(of entry: RepairPage.Entry, lost: Set<NodeID>) -> Int {
        max(0, entry.permit.copies - Set(entry.places).subtracting(lost).count)
    }

    /// The positions of the entries that are repaired together: a chunk by itself, or the pieces of one that may be rebuilt.
    static func families(on page: RepairPage) -> [[Int]] {
        var families: [[Int]] = []
        for (index, entry) in page.entries.enumerated() {
            let continues =
                index > 0 && entry.recipe != nil && entry.recipe?.group == page.entries[index - 1].recipe?.group
            if continues { families[families.count - 1].append(index) } else { families.append([index]) }
        }
        return families
    }

    /// Candidates for a new copy, the best first. Ties are broken by a hash, so that two delegates, or one that was
    /// interrupted, choose the same holder instead of making two copies.
    ///
    /// The owner will keep in touch with every holder that gets a copy. Spare holders therefore come last among
    /// equals, and in the same order for all of its chunks.
    /// - Parameters:
    ///   - failed: holders that have just lost this chunk.
    ///   - siblings: holders of the other pieces of the same chunk.
    package static func targets(
        for entry: RepairPage.Entry, among holders: [NodeID: Holder], failed: Set<NodeID>, siblings: Set<NodeID> = [],
        token: RepairToken
    ) -> [Target] {
        let taken = siblings.union(entry.places)
        let used = Set(taken.compactMap { holders[$0]?.label })
        func rank(_ node: NodeID, _ holder: Holder) -> (drawback: Int, Int, Bytes32) {
            let label = holder.label
            let site = label.isEmpty ? 0 : label == token.terms.site ? 2 : used.contains(label) ? 1 : 0
            let salt = holder.isSpare ? token.owner.value : entry.permit.chunk.value
            return (
                site + (failed.contains(node) ? 3 : 0), holder.isSpare ? 1 : 0,
                SHA256.hash(salt.bytes + node.value.bytes)
            )
        }
        let able = holders.filter { node, holder in
            node != token.owner && !taken.contains(node) && holder.space >= Int64(entry.permit.size)
        }
        return able.map { (node: $0.key, rank: rank($0.key, $0.value)) }.sorted { $0.rank < $1.rank }
            .map { Target(node: $0.node, isIdeal: $0.rank.drawback == 0) }
    }
}
