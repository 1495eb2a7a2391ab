import QuloudCore
import Synchronization

/// Remembers the censuses of snapshots until the replica map changes. Status asks for them every few seconds.
final class CensusCache: Sendable {
    /// A digest of the replica map.
    struct Stamp: Sendable {
        /// Changes when something may have become less safe.
        fileprivate let losses: [Int]
        fileprivate let holders: HolderStates
        /// Changes with every upload, too.
        fileprivate let totals: [Int]

        init(_ summary: CatalogSummary, _ holders: HolderStates) {
            self.holders = holders
            losses = summary.byNode.flatMap { [$0.replicas.lost, $0.replicas.suspect] }
            totals =
                summary.byNode.flatMap { [$0.replicas.counting, Int(clamping: $0.sealedBytes)] }
                + [summary.chunks, summary.pendingReplicas, summary.chunksWithoutReplica]
        }
    }

    /// By manifest; nil stands for the whole catalog.
    private let entries = Mutex<[ChunkID?: (stamp: Stamp, census: SnapshotCensus)]>([:])
    private static let capacity = 256

    /// - Parameter ignoresUploads: accepts a census that lacks the latest copies.
    func census(of manifest: ChunkID?, at stamp: Stamp, ignoresUploads: Bool) -> SnapshotCensus? {
        guard let known = entries.withLock({ $0[manifest] }), known.stamp.holders == stamp.holders,
            known.stamp.losses == stamp.losses, ignoresUploads || known.stamp.totals == stamp.totals
        else { return nil }
        return known.census
    }

    func keep(_ census: SnapshotCensus, of manifest: ChunkID?, at stamp: Stamp) {
        entries.withLock { entries in
            if entries.count >= Self.capacity { entries = [:] }
            entries[manifest] = (stamp, census)
        }
    }
}
