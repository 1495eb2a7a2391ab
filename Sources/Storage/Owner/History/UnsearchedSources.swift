import QuloudCore

/// The sources that may have chunks for which a recovered catalog knows no replica. Such chunks are unchecked, not lost.
package struct UnsearchedSources: Sendable {
    package let sources: [RecoverySource]
    /// While a source is awaited, nothing is backed up, so it may have any chunk. Otherwise they are stores that were
    /// given up, but are still configured and have not been seen. Those excuse only what the recovery never found.
    package let excusesAll: Bool
    private let context: OwnerContext
    private static let page = 512

    /// Nil if there are none.
    package init?(_ context: OwnerContext) async throws(CatalogError) {
        guard let record = try await context.catalog.recovery() else { return nil }
        let unseen = Set(context.stores.all.filter { $0.record.seenAt == nil }.map(\.id))
        sources = record.awaited + record.sources(.givenUp).filter { unseen.contains($0.id) }
        excusesAll = !record.awaited.isEmpty
        self.context = context
        if sources.isEmpty { return nil }
    }

    /// Those of these chunks without a replica that are unchecked.
    package func unchecked(among ids: [ChunkID]) async throws(CatalogError) -> Set<ChunkID> {
        guard !excusesAll else { return Set(ids) }
        var unchecked: Set<ChunkID> = []
        for page in ids.pages(of: Self.page) {
            unchecked.formUnion(try await neverFound(Array(try await context.catalog.chunks(page).values)))
        }
        return unchecked
    }

    /// How many of the catalog's chunks are unchecked. It may have to read all that lack replicas.
    package func count(in summary: CatalogSummary) async throws -> Int {
        guard !excusesAll else { return summary.chunksWithoutReplica }
        var (seen, count) = (0, 0)
        var pages = context.catalog.pagesBelowQuorum(of: Self.page)
        while seen < summary.chunksWithoutReplica, let page = try await pages.next() {
            try Task.checkCancellation()
            let missing = page.filter { !$0.isThere }
            seen += missing.count
            count += try await neverFound(missing).count
        }
        return count
    }

    /// A chunk that this machine has sealed has a recipe, and a replica that was lost keeps its row. No clock is involved.
    private func neverFound(_ chunks: [CatalogChunk]) async throws(CatalogError) -> [ChunkID] {
        let learnt = chunks.filter { $0.recipe == nil }
        guard !learnt.isEmpty else { return [] }
        let pieces = try await context.catalog.pieces(of: learnt.filter { $0.pieces != nil }.map(\.id))
        let replicas = try await context.catalog.replicas(of: learnt.map(\.id) + pieces.values.joined().map(\.id))
        return learnt.filter { chunk in
            let found = pieces[chunk.id, default: []].count { replicas[$0.id] != nil }
            return replicas[chunk.id] == nil && found < chunk.pieces?.needed ?? 1
        }.map(\.id)
    }
}
