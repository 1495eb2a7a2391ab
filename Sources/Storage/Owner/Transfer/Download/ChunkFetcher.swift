import QuloudCore

/// Gets sealed chunks back from destinations. What comes is checked against its id before anything looks at it; what is
/// missing, wrong or slow is asked of the next destination.
///
/// A fetcher is one piece of work: before it fails, it asks again the destinations that were silent before it began.
package struct ChunkFetcher: Sendable {
    let context: OwnerContext
    /// The uptime at which it was made.
    let start: Duration

    package init(_ context: OwnerContext) {
        (self.context, start) = (context.with(context.policy.restoring), context.time.uptime)
    }

    /// The plaintext of a chunk.
    package func open(_ ref: ChunkRef) async throws -> OpenedChunk {
        if let local = try await local(ref.id) { return try SealedChunk.open(local, ref: ref) }
        let opened = try await fromHolders(ref.handle, size: ref.sealedSize, ref: ref) { sealed in
            Result { () throws(SealError) in try SealedChunk.open(checked: sealed, ref: ref) }
        }
        return try opened.get()
    }

    /// The sealed chunk: from the catalog where it is kept locally, else from any holder.
    package func sealed(_ chunk: ChunkHandle) async throws -> IdentifiedChunk {
        if let local = try await local(chunk.id) { return local }
        return try await fromHolders(chunk)
    }

    private func local(_ chunk: ChunkID) async throws -> IdentifiedChunk? {
        guard context.settings.usesKeptChunks else { return nil }
        return try await context.catalog.sealed(chunk).flatMap { IdentifiedChunk($0, id: chunk) }
    }

    /// From holders only.
    package func fromHolders(_ chunk: ChunkHandle) async throws -> IdentifiedChunk {
        try await fromHolders(chunk) { IdentifiedChunk(Array($0), checkedFor: chunk.id) }
    }

    /// How hard holders are looked for.
    enum Effort: Sendable {
        /// Those that are known to have it and answer are asked once.
        case known
        /// Everybody is asked who has it, and the silent are waited for.
        case anywhere
    }

    /// A piece, which is a chunk like any other.
    func piece(_ piece: CatalogChunk, _ effort: Effort, replicas: [Replica]? = nil) async throws -> [UInt8] {
        var download = ChunkDownload(self, piece.handle, size: piece.sealedSize, replicas: replicas) { Array($0) }
        // A disk that a friend handed back has pieces.
        if let bytes = try await download.askStores(includingBilled: true) { return bytes }
        if let bytes = try await download.askKnown() { return bytes }
        if effort == .anywhere, let bytes = try await download.persist(searches: true) { return bytes }
        throw download.failure()
    }

    /// - Parameters:
    ///   - size: about how many bytes will come, if that is known.
    ///   - ref: of the same chunk: with it, chunks are found that lie in pieces and are not in the catalog yet.
    ///   - body: gets the sealed bytes where they lie, checked against the chunk's id.
    private func fromHolders<Value: Sendable>(
        _ chunk: ChunkHandle, size: Int = 0, ref: ChunkRef? = nil,
        _ body: @escaping @Sendable (UnsafeRawBufferPointer) -> Value
    ) async throws -> Value {
        guard context.policy.asksHolders else { throw ChunkUnavailable(chunk: chunk.id, attempts: []) }
        var download = ChunkDownload(self, chunk, size: size, body: body)
        // A disk is faster than any peer, but a drill is to test the peers. Downloads from a bucket cost money.
        let hasPeers = context.client.reliesOnPeers
        if context.settings.usesKeptChunks || !hasPeers,
            let value = try await download.askStores(includingBilled: !hasPeers)
        {
            return value
        }
        var pieces = try await pieceSearch(for: chunk.id, ref)
        // Each piece was checked, and nothing else can come of them.
        func join(_ effort: Effort) async throws -> Value? {
            guard var search = pieces, download.networkError == nil else { return nil }
            defer { pieces = search }
            do { return try await joined(&search, effort)?.withUnsafeBytes(body) } catch let error as FabricError {
                download.networkError = error
                return nil
            }
        }
        if let value = try await join(.known) { return value }
        if let value = try await download.askKnown() { return value }
        if let value = try await join(.anywhere) { return value }
        // A peer may have all of a chunk that is in pieces, from another time.
        if let value = try await download.persist(searches: pieces == nil || download.hasPeers) { return value }
        throw download.failure(besides: pieces?.shortfall)
    }
}
