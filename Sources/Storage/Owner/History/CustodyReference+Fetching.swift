import QuloudCore

extension CustodyReference {
    /// The snapshot that the chunks lead on to, if any.
    func snapshot(_ fetcher: ChunkFetcher) async throws -> Snapshot? {
        switch subject {
        case .share(let share): try await fetcher.sharedSnapshot(at: share.start)
        case .custodyLog, .eventLog, .orphanedBatch, .vaultList: nil
        }
    }
}

extension ChunkFetcher {
    /// What a share has.
    package func sharedSnapshot(at start: ChunkRef) async throws -> Snapshot {
        var reader = WireReader(try await bytes(start))
        let snapshot = try reader.snapshot()
        try reader.finish()
        return snapshot
    }
}

extension OwnerContext {
    /// The chunks that hold the entries of the custody log. A long log is indexed by chunks that have to be fetched.
    /// - Throws: `CatalogError`, `ChunkUnavailable`.
    package func custodyLogReference() async throws -> CustodyReference {
        let content = try await catalog.custody().log.shelf.content(open: ChunkFetcher(self).bytes)
        return CustodyReference(subject: .custodyLog, chunks: content.leaves + content.references)
    }
}
