import QuloudCrypto

/// That the custody log has an entry at its place.
package struct CustodyProof: Sendable, Equatable {
    let index: UInt64
    package let hashes: [Bytes32]

    /// `nil` when the log has no such entry, or hashes are missing that it would take.
    package init?(of index: UInt64, in catalog: any CustodyCatalog, _ book: CustodyBook) async throws {
        guard let plan = MerklePlan.inclusion(of: index, in: book.log.size) else { return nil }
        let known = try await catalog.hashes(of: plan.nodes)
        let found = plan.nodes.compactMap { known[$0] }
        guard found.count == plan.nodes.count else { return nil }
        (self.index, hashes) = (index, plan.hashes(from: found))
    }
}
