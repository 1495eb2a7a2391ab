import QuloudCrypto

/// Goes through a custody log from its first entry to the last, and finds each place that is not as it was written: pure.
package struct CustodyCheck: Sendable {
    package private(set) var places: [CustodyPlace] = []
    package private(set) var frontier = MerkleFrontier()
    private var pointers: [String: (version: UInt64, hash: Bytes32)] = [:]
    /// Whoever damaged more did it on purpose.
    private static let placesMax = 100

    /// No entry was damaged: a pointer may follow one that cannot be read.
    private var isReadable = true
    private let book: CustodyBook

    /// - Parameter book: what the catalog notes of the log.
    package init(_ book: CustodyBook) { self.book = book }

    package var isOver: Bool { places.count >= Self.placesMax }

    /// - Parameters:
    ///   - leaves: the next ones.
    ///   - noted: the hashes that the catalog has of `nodes(over:)`.
    package mutating func take(_ leaves: [CustodyLeaf], noted: [MerkleNode: Bytes32]) {
        for leaf in leaves where !isOver {
            guard leaf.index == frontier.size else { return places.append(.gap(frontier.size)) }
            let hash = MerkleHash.leaf(leaf.bytes)
            var isWhole = hash == leaf.hash
            if !isWhole {
                // What stands above tells which of the two was changed.
                isWhole = fits(hash, at: leaf.index, noted)
                places.append(isWhole ? .leafHash(leaf.index) : .entry(leaf.index, byte: nil))
            }
            for (node, hash) in frontier.append(isWhole ? hash : leaf.hash) where node.level > 0 {
                if noted[node] != hash { places.append(.subtree(node)) }
            }
            if isWhole { look(into: leaf) } else { isReadable = false }
        }
    }

    /// The subtrees over some leaves, and the leaves.
    package static func nodes(over leaves: [CustodyLeaf]) -> [MerkleNode] {
        leaves.flatMap { leaf in
            // Its neighbour, and all that are full with it or with its neighbour.
            [MerkleNode(level: 0, index: leaf.index ^ 1), MerkleNode(level: 1, index: leaf.index >> 1)]
                + (1...max(1, (leaf.index + 1).trailingZeroBitCount)).map {
                    MerkleNode(level: $0, index: leaf.index >> $0)
                }
        }
    }

    private func fits(_ hash: Bytes32, at index: UInt64, _ noted: [MerkleNode: Bytes32]) -> Bool {
        if index + 1 == book.log.size, index & 1 == 0 { return book.log.frontier.peaks.last == hash }
        guard let above = noted[MerkleNode(level: 1, index: index >> 1)],
            let neighbour = noted[MerkleNode(level: 0, index: index ^ 1)]
        else { return false }
        return above == (index & 1 == 0 ? MerkleHash.node(hash, neighbour) : MerkleHash.node(neighbour, hash))
    }

    private mutating func look(into leaf: CustodyLeaf) {
        guard let entry = try? leaf.entry(), entry.kind.rawValue == leaf.kind, entry.subject == leaf.subject else {
            isReadable = false
            return places.append(.entry(leaf.index, byte: nil))
        }
        guard case .pointerMoved(let pointer) = entry.fact else { return }
        let last = pointers[pointer.name]
        let follows = pointer.version == (last?.version ?? 0) + 1 && pointer.previous == last?.hash ?? Bytes32()
        if isReadable, !follows {
            places.append(.pointer(name: pointer.name, version: pointer.version))
        }
        pointers[pointer.name] = (pointer.version, MerkleHash.leaf(leaf.bytes))
    }

    /// After the last entry.
    /// - Parameter checkpoint: as the owner signs it for this log.
    package mutating func finish(checkpoint: [UInt8]) {
        if places.isEmpty, frontier != book.log.frontier {
            places.append(frontier.size < book.log.size ? .gap(frontier.size) : .frontier)
        }
        guard book.checkpoint != checkpoint else { return }
        let same = zip(book.checkpoint, checkpoint).prefix { $0 == $1 }.count
        places.append(.checkpoint(byte: same))
    }
}
