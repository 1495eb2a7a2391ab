import QuloudCore

/// Makes a forgotten snapshot part of the history again, as long as holders have its chunks: in their trash at least.
package struct BringBack: Sendable {
    private let context: OwnerContext

    package init(_ context: OwnerContext) { self.context = context }

    /// Returns how many chunks of it are gone for good.
    /// - Throws: `ChunkUnavailable` when nobody has its manifest; `HistoryError`.
    package func run(_ snapshot: Snapshot) async throws -> Int {
        try await HistoryGuard(context).check()
        let holders = Set(try await Discovery(context).holders().map(\.node))
        let learner = ChunkLearner(context, holders: holders, isForNews: true)
        do {
            try await learner.learn(snapshot)
        } catch let error as ChunkUnavailable {
            // The snapshot stays forgotten, so status must not miss its chunks.
            try await context.catalog.accept(losses: learner.missingNews)
            throw error
        }
        let written = try await HistoryWriter(context).write(.bringBack(snapshot))
        try await HeadKeeper(context).spread(written.head)
        return await learner.counts.missing
    }
}
