import QuloudCrypto

/// The hashes of a Merkle tree as RFC 9162 (and RFC 6962) has them, with SHA-256.
package enum MerkleHash {
    /// The root of a tree without leaves.
    package static let empty = SHA256.hash([UInt8]())

    /// The hash of a leaf with this content.
    package static func leaf(_ content: some Collection<UInt8>) -> Bytes32 {
        var bytes: [UInt8] = [0]
        bytes.reserveCapacity(1 + content.count)
        bytes.append(contentsOf: content)
        return SHA256.hash(bytes)
    }

    /// The hash of what has these two below it.
    package static func node(_ left: Bytes32, _ right: Bytes32) -> Bytes32 {
        withUnsafeTemporaryAllocation(byteCount: 65, alignment: 1) { bytes in
            bytes[0] = 1
            left.withUnsafeBytes { UnsafeMutableRawBufferPointer(rebasing: bytes[1..<33]).copyMemory(from: $0) }
            right.withUnsafeBytes { UnsafeMutableRawBufferPointer(rebasing: bytes[33..<65]).copyMemory(from: $0) }
            return SHA256.hash(UnsafeRawBufferPointer(bytes))
        }
    }

    /// The hash over subtrees that stand side by side, each smaller than the one before it.
    static func joined(_ subtrees: some BidirectionalCollection<Bytes32>) -> Bytes32 {
        guard let last = subtrees.last else { return empty }
        return subtrees.dropLast().reversed().reduce(last) { node($1, $0) }
    }
}

/// A full subtree: the one of 2^`level` leaves that has `index` of its like to its left. Its hash never changes again, so a log keeps it, and
/// makes any proof from few of them.
package struct MerkleNode: Hashable, Sendable {
    package let level: Int
    package let index: UInt64

    package init(level: Int, index: UInt64) {
        self.level = level
        self.index = index
    }
}
