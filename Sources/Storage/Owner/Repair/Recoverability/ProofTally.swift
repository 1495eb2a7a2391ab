import QuloudCore

/// The proofs of a set of chunks, counted by stretch.
///
/// Audits change no stretch's version, so any audit outdates all counts. An outdated count is still true, only older
/// than need be, so an update may leave some of them to the next.
struct ProofTally: Sendable {
    /// Changes whenever something may have been proved.
    struct Stamp: Sendable, Equatable {
        private let counts: [ReplicaCounts]
        private let times: [Timestamp?]

        init(_ summary: CatalogSummary, lastAudit: AuditNote?) {
            let nodes = summary.byNode + summary.stores.map(\.holder)
            counts = nodes.map(\.replicas)
            times = nodes.map(\.oldestProof) + [lastAudit?.finishedAt]
        }
    }

    private struct Count {
        let marks: BitMask
        let version: Int
        let stamp: Stamp
        let turn: Int
        let nodes: [NodeID: ProofCount]
    }

    private var counts: [Int: Count] = [:]
    private var turn = 0

    /// Counts what is missing and then what is outdated, the oldest first, until the uptime `end`.
    /// - Returns: nil while some stretch has no count.
    mutating func update(
        _ chunks: ChunkSet, to versions: [Int: Int], _ stamp: Stamp, until end: Duration, in context: OwnerContext
    ) async throws -> [NodeID: ProofCount]? {
        counts = counts.filter { $1.marks == chunks.stretches[$0] && $1.version == versions[$0, default: 0] }
        turn += 1
        let due = chunks.stretches.filter { counts[$0.key]?.stamp != stamp }.sorted {
            (counts[$0.key]?.turn ?? 0, $0.key) < (counts[$1.key]?.turn ?? 0, $1.key)
        }
        for (stretch, marks) in due {
            counts[stretch] = Count(
                marks: marks, version: versions[stretch, default: 0], stamp: stamp, turn: turn,
                nodes: try await context.catalog.proofs(in: stretch, among: marks))
            guard context.time.uptime < end else { break }
        }
        guard counts.count == chunks.stretches.count else { return nil }
        var sums: [NodeID: ProofCount] = [:]
        for (node, count) in counts.values.flatMap(\.nodes) { sums[node, default: ProofCount()].add(count) }
        return sums
    }
}
