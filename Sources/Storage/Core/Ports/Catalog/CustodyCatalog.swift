import QuloudCrypto

/// An entry that the next head takes into the log.
package struct CustodyProposal: Sendable, Equatable {
    /// They rise.
    package let number: UInt64
    package let entry: CustodyEntry
    package init(number: UInt64, entry: CustodyEntry) { (self.number, self.entry) = (number, entry) }
}

/// The log as the newest head leads to it.
package struct CustodyBook: Sendable, Equatable {
    package var log = CustodyLog()
    /// What this owner says of it: a signed checkpoint. Empty before the first.
    package var checkpoint: [UInt8] = []
    /// Entries that are in the log and not here, since a recovery could not read them yet.
    package var missing: Range<UInt64> = 0..<0
    /// All entries are here, and so is all that they name.
    package var isLearnt = true

    package init() {}
    package init(log: CustodyLog, checkpoint: [UInt8], missing: Range<UInt64>, isLearnt: Bool) {
        (self.log, self.checkpoint, self.missing, self.isLearnt) = (log, checkpoint, missing, isLearnt)
    }
}

/// The owner's custody log, and what is to come into it. `SnapshotCatalog.advance` appends to it: nothing else does.
///
/// Whoever has something to say *proposes* an entry. It is durable then, in order, and comes into the log with the next head. What it names
/// (`CustodyEntry.chunks`) is to be placed before, and is wanted from then on.
package protocol CustodyCatalog: Sendable {
    /// Behind all that is proposed already. The very same entries, times included, are left out where they are proposed or in the log; but pointers,
    /// which get their place there, are not known again.
    func propose(_ entries: [CustodyEntry]) async throws(CatalogError)
    /// The oldest first.
    func proposals(limit: Int) async throws(CatalogError) -> [CustodyProposal]
    func custody() async throws(CatalogError) -> CustodyBook
    /// Entries from there on, in order, without those that are missing.
    func leaves(from index: UInt64, limit: Int) async throws(CatalogError) -> [CustodyLeaf]
    /// The same for entries of one kind about one thing.
    func leaves(
        of kind: CustodyKind, about subject: String, from index: UInt64, limit: Int
    ) async throws(CatalogError) -> [CustodyLeaf]
    /// The newest of these.
    func lastLeaf(of kind: CustodyKind, about subject: String) async throws(CatalogError) -> CustodyLeaf?
    /// What there are entries of a kind about, in order: logs by their batches, sets and databases by their pointers.
    func subjects(of kind: CustodyKind) async throws(CatalogError) -> [String]
    /// The hashes of full subtrees, leaves included, as far as they are here: with a `MerklePlan` they make any proof.
    func hashes(of nodes: [MerkleNode]) async throws(CatalogError) -> [MerkleNode: Bytes32]
    /// Keeps entries that were missing: the first ones of them, in order. `nodes` are subtrees that are full by them.
    func learn(_ leaves: [CustodyLeaf], nodes: [MerkleNode: Bytes32]) async throws(CatalogError)
    /// From now on nothing is missing, or was given up.
    func noteCustodyLearnt() async throws(CatalogError)
}
