import QuloudCrypto

/// What appending to a Merkle tree takes: its size and the hashes of the largest full subtrees, at most 64.
package struct MerkleFrontier: Hashable, Sendable {
    package private(set) var size: UInt64 = 0
    /// One for each bit of `size` that is set, the largest first.
    package private(set) var peaks: [Bytes32] = []

    /// Of a tree without leaves.
    package init() {}

    /// `nil` unless there are as many peaks as a tree of that size has.
    package init?(size: UInt64, peaks: [Bytes32]) {
        guard peaks.count == size.nonzeroBitCount else { return nil }
        self.size = size
        self.peaks = peaks
    }

    package var root: Bytes32 { MerkleHash.joined(peaks) }

    /// Appends the hash of a leaf.
    /// - Returns: the subtrees that are full now, the leaf itself first: whoever keeps them can make proofs.
    @discardableResult
    package mutating func append(_ leaf: Bytes32) -> [(node: MerkleNode, hash: Bytes32)] {
        var (hash, level) = (leaf, 0)
        var full = [(node: MerkleNode(level: 0, index: size), hash: leaf)]
        while size >> level & 1 == 1 {
            hash = MerkleHash.node(peaks.removeLast(), hash)
            level += 1
            full.append((MerkleNode(level: level, index: size >> level), hash))
        }
        peaks.append(hash)
        size += 1
        return full
    }
}
