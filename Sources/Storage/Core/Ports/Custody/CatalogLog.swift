import QuloudCrypto

/// The custody log in an owner's catalog, as witnesses are shown it.
package struct CatalogLog: OwnLog {
    private let catalog: any CustodyCatalog

    package init(_ catalog: any CustodyCatalog) { self.catalog = catalog }

    package func newestCheckpoint() async throws -> SignedNote? {
        let book = try await catalog.custody()
        return book.checkpoint.isEmpty || book.log.size == 0 ? nil : try SignedNote(parsing: book.checkpoint)
    }

    /// - Throws: `CustodyError` for what a recovery did not find yet.
    package func hashes(of nodes: [MerkleNode]) async throws -> [Bytes32] {
        let known = try await catalog.hashes(of: nodes)
        return try nodes.map { node in
            guard let hash = known[node] else { throw CustodyError.damaged(.subtree(node)) }
            return hash
        }
    }
}
