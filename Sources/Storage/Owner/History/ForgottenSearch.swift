import QuloudCore

/// Gives a rebuilt catalog the forgotten snapshots that can still be taken back.
package struct ForgottenSearch: Sendable {
    private let context: OwnerContext

    package init(_ context: OwnerContext) { self.context = context }

    /// Remembers as forgotten what the earlier heads of stores and holders list, and the history does not.
    package func run() async throws {
        guard let own = try await context.catalog.head() else { return }
        let survey = HeadSurvey(context, wantsEarlier: true)
        try await survey.askStores(withSources: true)
        let holders = Set(try await Discovery(context).holders().map(\.node))
        try await survey.askAll(expecting: holders, others: context.settings.placement.discovery)
        // Each was forgotten before the next head that is known.
        var moment = try CatalogHead.verified(own.bytes).issued
        let heads = (survey.found + survey.earlier).filter { $0.head.sequence < own.sequence }
        for found in heads.sorted(by: { HeadSurvey.rank($0) > HeadSurvey.rank($1) }) {
            let listed = try await snapshots(of: found.head).filter { !$0.notes.isPartial }
            try await context.catalog.remember(forgotten: listed.map { ForgottenSnapshot($0, at: moment) })
            moment = found.head.issued
        }
    }

    /// Those that the catalog remembers and `found` lacks, if some store or holder still has their manifest.
    func retrievable(besides found: [Snapshot], holders: Set<NodeID>) async throws -> [Snapshot] {
        let listed = Set(found.map(\.id))
        let oldest = context.time.now.advanced(by: .zero - Limits.earlierHeadsFor)
        let candidates = try await context.catalog.forgotten().filter { $0.at >= oldest }.map(\.snapshot)
            .filter { !listed.contains($0.id) && !$0.notes.isPartial }
        guard !candidates.isEmpty else { return [] }
        let learner = ChunkLearner(context, holders: holders, isForNews: true)
        try await learner.learn(candidates.map(\.manifest), purpose: .metadata)
        // These stay forgotten, so status must not miss them.
        try await context.catalog.accept(losses: learner.missingNews)
        let manifests = try await context.catalog.chunks(candidates.map(\.manifest.id))
        return candidates.filter { manifests[$0.manifest.id]?.isThere == true }
    }

    /// None if a prune has deleted the list.
    private func snapshots(of head: CatalogHead) async throws -> [Snapshot] {
        do {
            return try await ChunkFetcher(context).snapshotList(in: context.keys.content(of: head)).snapshots
        } catch is ChunkUnavailable {
            return []
        }
    }
}
