import QuloudCore

/// Asks an own store which chunks it has. It answers from its index.
struct StoreCopies: Sendable {
    private let context: OwnerContext

    init(_ context: OwnerContext) { self.context = context }

    /// Takes them out of its trash, if they are there.
    /// - Throws: `FabricError` if the store does not answer.
    func find(_ chunks: [ChunkHandle], at store: NodeID) async throws -> [AcceptedReplica] {
        let reception = Reception(context)
        let lease = reception.since.advanced(by: OwnStore.lease)
        var receipts = try await Locator(context).ask(store, for: chunks)
        let trashed = chunks.filter { receipts[$0.id]?.receipt.isOfTrash == true }
        let answers = try await NodeRequests(context).renew(trashed, at: store)
        for (chunk, answer) in zip(trashed, answers) where answer.standing == nil { receipts[chunk.id] = nil }
        return chunks.compactMap { receipts[$0.id] }.map { AcceptedReplica($0, lease: lease, reception) }
    }
}

extension OwnerContext {
    /// Records copies that the index of an own store has. They count as unproved, and audits check them.
    package func record(_ chunks: [ChunkID], foundIn store: KnownNode) async throws(CatalogError) {
        let reception = Reception(self)
        let lease = reception.since.advanced(by: OwnStore.lease)
        try await catalog.record(chunks.map { AcceptedReplica($0, at: store, until: lease, reception) })
    }

    /// Those of the chunks that a store's word is enough to record: it does not outweigh a failed proof.
    package func unrecorded(_ chunks: [CatalogChunk], in store: NodeID) async throws(CatalogError) -> [CatalogChunk] {
        let replicas = try await catalog.replicas(of: chunks.map(\.id))
        return chunks.filter { chunk in
            guard let known = replicas[chunk.id]?.first(where: { $0.node == store }) else { return true }
            if case .lost(.admitted, _) = known.state { return true }
            return false
        }
    }
}
