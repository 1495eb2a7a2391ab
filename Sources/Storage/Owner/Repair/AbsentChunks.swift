import QuloudCore

/// Finds, with one request to all, the chunks of a page that no destination can return now. The search for a single
/// chunk waits over a second for answers, and a member that is switched off may have the only replica of thousands.
struct AbsentChunks: Sendable {
    let context: OwnerContext

    func find(in page: [CatalogChunk]) async throws -> Set<ChunkID> {
        let pieces = try await context.catalog.pieces(of: page.map(\.id))
        func forms(of chunk: CatalogChunk) -> [CatalogChunk] { [chunk] + pieces[chunk.id, default: []] }
        func isAbsent(_ chunk: CatalogChunk, given present: Set<ChunkID>) -> Bool {
            let found = pieces[chunk.id, default: []].count { present.contains($0.id) }
            return !present.contains(chunk.id) && found < chunk.pieces?.needed ?? 1
        }
        var present = try await listed(page.flatMap(forms))
        let doubtful = page.filter { isAbsent($0, given: present) }
        guard !doubtful.isEmpty else { return [] }
        present.formUnion(try await located(doubtful.flatMap(forms).map(\.handle)))
        return Set(doubtful.filter { isAbsent($0, given: present) }.map(\.id))
    }

    /// Those that the catalog lists at a peer that answers.
    private func listed(_ chunks: [CatalogChunk]) async throws -> Set<ChunkID> {
        let offline = HolderStates(try await context.catalog.summary(), in: context).offline
        let skipped = offline.union(context.destinations.nodes { !$0.kind.isInNetwork || !$0.answersPromptly })
        let replicas = try await context.catalog.replicas(of: chunks.map(\.id)).values.joined()
        return Set(replicas.filter { $0.state.counts && !skipped.contains($0.node) }.map(\.chunk))
    }

    /// Those that a peer or an own store says that it has.
    private func located(_ chunks: [ChunkHandle]) async throws -> Set<ChunkID> {
        let locator = Locator(context)
        var found: Set<ChunkID> = []
        for store in context.stores.attached {
            // No answer is not "no".
            let receipts = try? await locator.ask(store.id, for: chunks)
            found.formUnion(receipts.map { Array($0.keys) } ?? chunks.map(\.id))
        }
        let patience = locator.patience(for: min(chunks.count, Locator.pageSize))
        return found.union(try await locator.find(chunks, within: patience).receipts.keys)
    }
}
