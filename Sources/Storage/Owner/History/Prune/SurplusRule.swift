import QuloudCore

/// Whether a copy that the catalog does not count may go, although the catalog knows its chunk: pure.
///
/// A missing row says nothing about a copy. A recovery may have overlooked it, and the copies that replaced it may have
/// been lost since.
enum SurplusRule {
    /// A full audit may take this long, and an older proof says little about a holder.
    private static let proofAge: Duration = .seconds(3 * 86_400)

    /// An own store keeps every chunk, but no pieces.
    static func isNeeded(_ chunk: CatalogChunk, inStore: Bool) -> Bool {
        inStore && chunk.piece == nil || chunk.liveReplicas < chunk.quorum
    }

    /// A full store keeps only what the history needs, and the last copy of anything else that the catalog knows.
    static func isNeededInFullStore(_ chunk: CatalogChunk, isWanted: Bool) -> Bool { isWanted || !chunk.isThere }

    /// Whether another node has lately proved that it has the chunk.
    static func isProved(by replicas: [Replica], at now: Timestamp) -> Bool {
        replicas.contains { $0.state == .valid && $0.provenAt.isWithin(proofAge, before: now) }
    }
}
