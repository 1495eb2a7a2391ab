import QuloudCrypto

/// One head of an owner's history, by number and hash. An owner remembers all that it ever signed: what holders keep is
/// either among them, or the history went on elsewhere.
package struct HeadMark: Hashable, Sendable, Comparable {
    package let sequence: UInt64
    /// SHA-256 of the whole head.
    package let hash: Bytes32

    package init(sequence: UInt64, hash: Bytes32) {
        self.sequence = sequence
        self.hash = hash
    }

    package static func < (left: HeadMark, right: HeadMark) -> Bool {
        (left.sequence, left.hash) < (right.sequence, right.hash)
    }
}
