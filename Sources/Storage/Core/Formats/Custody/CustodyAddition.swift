import QuloudCrypto

/// What comes into the log with a head.
package struct CustodyAddition: Sendable, Equatable {
    /// The log with it.
    package let log: CustodyLog
    package let checkpoint: [UInt8]
    package let leaves: [CustodyLeaf]
    /// Subtrees that are full since.
    package let nodes: [MerkleNode: Bytes32]
    /// The last proposal that is in it, as all before are.
    package let proposal: UInt64?
    /// Entries that are proposed with it.
    package let waiting: [CustodyEntry]
    /// Where it takes the place of another log: so many entries are the same, and here already.
    package let known: UInt64

    package init(
        log: CustodyLog, checkpoint: [UInt8], leaves: [CustodyLeaf], nodes: [MerkleNode: Bytes32], proposal: UInt64?,
        waiting: [CustodyEntry] = [], known: UInt64 = 0
    ) {
        (self.waiting, self.known) = (waiting, known)
        self.log = log
        self.checkpoint = checkpoint
        self.leaves = leaves
        self.nodes = nodes
        self.proposal = proposal
    }
}
