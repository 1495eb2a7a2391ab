import QuloudCore

/// Whether a copy that the catalog does not count may go, although the catalog knows its chunk: pure.
///
/// A missing row says nothing about a copy. A recovery may have overlooked it, and the copies that replaced it may have
/// been lost since.
enum SurplusRule {
    /// A full audit may take this long, and an older proof says little about a holder.
    private static let proofAge: Duration = .seconds(3 * 86_400)

    /// An own store keeps every chunk that goes to it, but no pieces. Outside its reach, only a last copy is needed.
    static func isNeeded(_ chunk: CatalogChunk, at node: NodeID, inStore: Bool) -> Bool {
        guard chunk.reach.includes(node, isStore: inStore) else { return !chunk.isThere }
        return inStore && chunk.piece == nil || chunk.liveReplicas < chunk.quorum
    }

    /// A full store keeps only what the history needs, and the last copy of anything else that the catalog knows.
    static func isNeededInFullStore(_ chunk: CatalogChunk, isWanted: Bool) -> Bool { isWanted || !chunk.isThere }

    /// Whether another node has lately proved that it has the chunk.
    static func isProved(by replicas: [Replica], at now: Timestamp) -> Bool {
        replicas.contains { $0.state == .valid && $0.provenAt.isWithin(proofAge, before: now) }
    }
}

extension ChunkCatalog {
    /// Those of the chunks or pieces that do not go to the members, and of which an own store has the whole.
    func keptOnlyByStores(among chunks: [CatalogChunk]) async throws(CatalogError) -> Set<ChunkID> {
        let outside = chunks.filter { !$0.reach.includesMembers }
        guard !outside.isEmpty else { return [] }
        let wholes = try await self.chunks(outside.map { $0.piece?.chunk ?? $0.id })
        return Set(outside.filter { wholes[$0.piece?.chunk ?? $0.id]?.storeCopies ?? 0 > 0 }.map(\.id))
    }
}
