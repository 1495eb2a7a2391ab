import QuloudCore

/// Makes the catalog want the content of snapshots at more destinations. A repair uploads it.
package struct WidenReach: Sendable {
    private let context: OwnerContext

    package init(_ context: OwnerContext) { self.context = context }

    /// Comes before the snapshots are marked, so that no head promises a destination that the catalog does not fill.
    package func run(_ snapshots: [Snapshot], to reach: Reach) async throws {
        let reader = ManifestReader(context)
        var seen: Set<[ChunkRef]> = []
        for snapshot in snapshots {
            do {
                for part in try await reader.root(of: snapshot).parts where seen.insert(part).inserted {
                    try Task.checkCancellation()
                    try await context.catalog.widenReach(of: reader.chunks(in: part), to: reach)
                }
            } catch is ChunkUnavailable {
                // Its chunks get the snapshot's reach once its manifest is back, from `ChunkLearner` or a prune.
            }
        }
    }
}
