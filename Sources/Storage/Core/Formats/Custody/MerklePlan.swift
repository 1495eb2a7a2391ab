import QuloudCrypto

/// Which full subtrees a root or a proof is made of. A log fetches the hashes of `nodes` from wherever it keeps them, at most some
/// hundred whatever its size, and `hashes(from:)` makes the proof.
package struct MerklePlan: Hashable, Sendable {
    /// The leaves under each hash, in the order of the proof.
    private let spans: [Range<UInt64>]

    private init(topDown spans: [Range<UInt64>]) { self.spans = spans.reversed() }

    /// The root of the first `size` leaves: one hash.
    package static func root(of size: UInt64) -> MerklePlan { MerklePlan(topDown: [0..<size]) }

    /// That a tree of `size` leaves has the one at `index`: RFC 9162, section 2.1.3.1. `nil` if it has not.
    package static func inclusion(of index: UInt64, in size: UInt64) -> MerklePlan? {
        guard index < size else { return nil }
        var (span, siblings) = (0..<size, [Range<UInt64>]())
        while span.upperBound - span.lowerBound > 1 {
            let middle = split(span)
            siblings.append(index < middle ? middle..<span.upperBound : span.lowerBound..<middle)
            span = index < middle ? span.lowerBound..<middle : middle..<span.upperBound
        }
        return MerklePlan(topDown: siblings)
    }

    /// That a tree of `new` leaves begins with all of one with `old`: RFC 9162, section 2.1.4.1. Empty from nothing and between equals;
    /// `nil` if the tree shrank.
    package static func consistency(from old: UInt64, to new: UInt64) -> MerklePlan? {
        guard old <= new else { return nil }
        guard old > 0, old < new else { return MerklePlan(topDown: []) }
        var (span, siblings) = (0..<new, [Range<UInt64>]())
        while old != span.upperBound {
            let middle = split(span)
            siblings.append(old <= middle ? middle..<span.upperBound : span.lowerBound..<middle)
            span = old <= middle ? span.lowerBound..<middle : middle..<span.upperBound
        }
        // Whoever checks has the old root, and needs no subtree that it is.
        if span.lowerBound > 0 { siblings.append(span) }
        return MerklePlan(topDown: siblings)
    }

    /// Where a tree over these leaves parts: behind the greatest power of two that is less than their number.
    private static func split(_ span: Range<UInt64>) -> UInt64 {
        let last = span.upperBound - span.lowerBound - 1
        return span.lowerBound + 1 << (63 - last.leadingZeroBitCount)
    }

    /// The full subtrees side by side under a span, the largest first.
    private static func nodes(under span: Range<UInt64>) -> [MerkleNode] {
        var (start, left) = (span.lowerBound, span.upperBound - span.lowerBound)
        var nodes: [MerkleNode] = []
        while left > 0 {
            let level = 63 - left.leadingZeroBitCount
            nodes.append(MerkleNode(level: level, index: start >> level))
            start += 1 << level
            left -= 1 << level
        }
        return nodes
    }

    /// What to fetch.
    package var nodes: [MerkleNode] { spans.flatMap(Self.nodes) }

    /// The proof.
    /// - Parameter found: the hashes of `nodes`, in their order.
    package func hashes(from found: [Bytes32]) -> [Bytes32] {
        var rest = found[...]
        return spans.map { span in
            let count = (span.upperBound - span.lowerBound).nonzeroBitCount
            defer { rest = rest.dropFirst(count) }
            return MerkleHash.joined(rest.prefix(count))
        }
    }
}
