import QuloudCrypto

/// Checks proofs that others made: whatever they say, the answer is yes or no.
package enum MerkleProof {
    /// No tree needs more hashes.
    package static let countMax = 64

    /// Whether a tree with this size and root has this leaf at `index`: RFC 9162, section 2.1.3.2.
    package static func includes(
        _ leaf: Bytes32, at index: UInt64, size: UInt64, root: Bytes32, proof: [Bytes32]
    ) -> Bool {
        guard index < size else { return false }
        var climb = Climb(index, of: size)
        var hash = leaf
        for sibling in proof {
            guard let side = climb.next() else { return false }
            hash = side == .left ? MerkleHash.node(sibling, hash) : MerkleHash.node(hash, sibling)
        }
        return climb.isAtTop && hash == root
    }

    /// Whether the new tree begins with all leaves of the old one: RFC 9162, section 2.1.4.2. Every tree extends the one without leaves.
    package static func extends(
        size: UInt64, root: Bytes32, from oldSize: UInt64, root oldRoot: Bytes32, proof: [Bytes32]
    ) -> Bool {
        guard oldSize < size, oldSize > 0 else {
            return proof.isEmpty && (oldSize == size ? oldRoot == root : oldSize == 0 && oldRoot == MerkleHash.empty)
        }
        var climb = Climb(oldSize - 1, of: size)
        climb.skipFull()
        // The subtree that the old tree ends with: the old root itself if that tree is full.
        let isFull = oldSize.nonzeroBitCount == 1
        guard let start = isFull ? oldRoot : proof.first else { return false }
        var (old, new) = (start, start)
        for sibling in isFull ? proof[...] : proof.dropFirst() {
            guard let side = climb.next() else { return false }
            if side == .left { old = MerkleHash.node(sibling, old) }
            new = side == .left ? MerkleHash.node(sibling, new) : MerkleHash.node(new, sibling)
        }
        return climb.isAtTop && old == oldRoot && new == root
    }

    /// The way from a leaf to the root: on which side of it each hash of the proof stands.
    private struct Climb {
        enum Side { case left, right }
        private var place: UInt64
        private var last: UInt64

        init(_ index: UInt64, of size: UInt64) {
            place = index
            last = size - 1
        }

        var isAtTop: Bool { last == 0 }

        private mutating func rise() {
            place >>= 1
            last >>= 1
        }

        /// Up to where the subtree that ends here is no right half any more.
        mutating func skipFull() { while place & 1 == 1 { rise() } }

        /// `nil` above the root.
        mutating func next() -> Side? {
            guard last > 0 else { return nil }
            defer { rise() }
            guard place & 1 == 1 || place == last else { return .right }
            // Levels on which nothing stands beside the last subtree.
            while place & 1 == 0, place > 0 { rise() }
            return .left
        }
    }
}
