import QuloudCore

/// Chunks as they were before they were sealed: from this machine where their sources are unchanged, else from holders.
package struct PlainChunks: Sendable {
    private let catalog: any ChunkCatalog
    private let resealer: SourceResealer
    private let fetcher: ChunkFetcher

    package init(_ context: OwnerContext, tree: any SourceTree) {
        catalog = context.catalog
        resealer = SourceResealer(context, tree: tree)
        fetcher = ChunkFetcher(context)
    }

    /// - Throws: `ChunkUnavailable` when nobody has it.
    package func open(_ ref: ChunkRef) async throws -> ArraySlice<UInt8> {
        if let known = try await catalog.chunks([ref.id])[ref.id], let local = try await resealer.plaintext(of: known) {
            return local[...]
        }
        return try await fetcher.open(ref).bytes
    }
}
