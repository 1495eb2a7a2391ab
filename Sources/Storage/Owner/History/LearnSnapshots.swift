import QuloudCore

/// Reads the manifests, and the custody log, that a recovery could not have, as soon as their holders are back: until then nobody knows which
/// chunks those snapshots need, and none of them is proved, renewed or healed.
package struct LearnSnapshots: Sendable {
    private let context: OwnerContext

    package init(_ context: OwnerContext) { self.context = context }

    /// Brings back the rows of chunks that snapshots need and the catalog has lost.
    /// - Throws: `ChunkUnavailable` if a manifest cannot be read.
    func again() async throws {
        let holders = Set(try await Discovery(context).holders().map(\.node))
        let learner = ChunkLearner(context, holders: holders, isForNews: true)
        for snapshot in try await context.catalog.allSnapshots().reversed().membersFirst {
            try await learner.learn(snapshot)
        }
    }

    package func run() async throws {
        let unlearnt = try await context.catalog.unlearnt()
        let isLogLearnt = try await context.catalog.custody().isLearnt
        guard !unlearnt.isEmpty || !isLogLearnt else { return }
        let holders = Set(try await Discovery(context).holders().map(\.node))
        let learner = ChunkLearner(context, holders: holders, isForNews: true)
        if !isLogLearnt {
            do { try await LearnCustody(context, learner).run() } catch is ChunkUnavailable {}
        }
        for snapshot in try await context.catalog.allSnapshots().membersFirst where unlearnt.contains(snapshot.id) {
            do {
                try await learner.learn(snapshot)
                try await context.catalog.noteLearnt(snapshot.id)
            } catch is ChunkUnavailable {
                continue
            }
        }
    }
}

extension Sequence<Snapshot> {
    /// A chunk is looked for only once, and thoroughly among the members only for a snapshot that goes to them.
    var membersFirst: [Snapshot] {
        filter(\.notes.reach.includesMembers) + filter { !$0.notes.reach.includesMembers }
    }
}
