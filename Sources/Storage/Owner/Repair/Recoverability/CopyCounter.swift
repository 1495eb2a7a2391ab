import QuloudCore

/// Counts the copies of chunks from the catalog's replica map.
package struct CopyCounter: Sendable {
    private let context: OwnerContext
    package let holders: HolderStates
    /// Keeps each catalog call short, so that running work is not held up.
    private static let page = 512

    package init(_ context: OwnerContext, holders: HolderStates) { (self.context, self.holders) = (context, holders) }

    /// A chunk that the catalog does not know has no copies.
    package func counts(of ids: [ChunkID]) async throws -> [ChunkID: CopyCount] {
        let unique = Array(Set(ids))
        var counts: [ChunkID: CopyCount] = [:]
        for page in unique.pages(of: Self.page) {
            try Task.checkCancellation()
            let chunks = try await context.catalog.chunks(page)
            let coded = chunks.values.filter { $0.pieces != nil }.map(\.id)
            let pieces = coded.isEmpty ? [:] : try await context.catalog.pieces(of: coded)
            let replicas = try await context.catalog.replicas(of: page + pieces.values.joined().map(\.id))
            for id in page { counts[id] = count(chunks[id], pieces: pieces[id] ?? [], replicas) }
        }
        return counts
    }

    package func census(of refs: [ChunkRef]) async throws -> CopyCensus {
        let sizes = Dictionary(refs.map { ($0.id, Int64($0.sealedSize)) }, uniquingKeysWith: max)
        var census = CopyCensus()
        for (id, count) in try await counts(of: Array(sizes.keys)) { census[count, default: 0] += sizes[id] ?? 0 }
        return census
    }

    /// The catalog head, the snapshot list and the custody log: where a recovery begins.
    /// - Parameter first: the oldest head that will do; by default only the newest does.
    package func historyCensus(since first: HeadRecord? = nil) async throws -> CopyCensus {
        let kept = try await KeptHeads(context, since: first)
        var chunks = try await context.historyChunks()
        // While the newest head is on its way, a recovery may begin with the list of an earlier one.
        for head in kept.heads {
            chunks += try await ChunkFetcher(context).knownListChunks(in: context.keys.content(of: head))
        }
        var census = try await census(of: chunks)
        let keepers = kept.holders.union(kept.stores)
        census[CopyCount(headKeepers: keepers, wanted: context.settings.historyCopies, holders), default: 0] += 0
        return census
    }

    /// How many chunks with a copy on `node` could not be restored from the holders that are not offline.
    package func unrestorableChunks(on node: NodeID) async throws -> Int {
        var total = 0
        for try await page in context.catalog.replicaPages(on: node, of: Self.page) {
            let whole = try await context.catalog.chunks(page.map(\.chunk)).values.map { $0.piece?.chunk ?? $0.id }
            total += try await counts(of: whole).values.count { !$0.isRestorable }
        }
        return total
    }

    private func count(_ chunk: CatalogChunk?, pieces: [CatalogChunk], _ replicas: [ChunkID: [Replica]]) -> CopyCount {
        guard let chunk else { return CopyCount() }
        let parts = chunk.pieces == nil ? [chunk] : pieces
        let copies = parts.map { replicas[$0.id, default: []].map { ($0.node, $0.state) } }
        let whole = replicas[chunk.id, default: []].map { ($0.node, $0.state) }
        return CopyCount(
            ChunkLayout(needed: chunk.pieces?.needed ?? 0, wanted: chunk.quorum, copies, whole: whole), holders)
    }
}

extension OwnerContext {
    /// The chunks of the newest snapshot list and of the custody log.
    func historyChunks() async throws -> [ChunkRef] {
        guard let head = try await catalog.head() else { return [] }
        let list = try await ChunkFetcher(self).knownListChunks(in: keys.content(of: head))
        do {
            return try await list + custodyLogReference().chunks
        } catch is ChunkUnavailable {
            // Only the index of a very long log can be missing here, and only after a recovery.
            return list
        }
    }
}
