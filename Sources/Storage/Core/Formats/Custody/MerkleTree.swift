import QuloudCrypto

/// A Merkle tree with all its hashes in memory, two for each leaf: for a batch of some thousands.
package struct MerkleTree: Hashable, Sendable {
    private var frontier = MerkleFrontier()
    /// The hashes of full subtrees, by level.
    private var levels: [[Bytes32]] = []

    /// - Parameter leaves: the hashes of the leaves.
    package init(_ leaves: some Sequence<Bytes32> = []) {
        for leaf in leaves { append(leaf) }
    }

    package var size: UInt64 { frontier.size }
    package var root: Bytes32 { frontier.root }

    /// Appends the hash of a leaf.
    package mutating func append(_ leaf: Bytes32) {
        for (node, hash) in frontier.append(leaf) {
            if levels.count == node.level { levels.append([]) }
            levels[node.level].append(hash)
        }
    }

    /// The root as it was at that size; `nil` if the tree never had it.
    package func root(at size: UInt64) -> Bytes32? {
        size <= self.size ? hashes(MerklePlan.root(of: size)).first : nil
    }

    /// `nil` if there is no such leaf in the first `size`.
    package func inclusionProof(of index: UInt64, in size: UInt64? = nil) -> [Bytes32]? {
        let size = size ?? self.size
        return size <= self.size ? MerklePlan.inclusion(of: index, in: size).map(hashes) : nil
    }

    /// `nil` if the tree never had these sizes one after the other.
    package func consistencyProof(from old: UInt64, to new: UInt64? = nil) -> [Bytes32]? {
        let new = new ?? size
        return new <= size ? MerklePlan.consistency(from: old, to: new).map(hashes) : nil
    }

    private func hashes(_ plan: MerklePlan) -> [Bytes32] {
        plan.hashes(from: plan.nodes.map(hash))
    }

    /// - Parameter node: one that is full.
    package func hash(of node: MerkleNode) -> Bytes32 { levels[node.level][Int(node.index)] }
}
