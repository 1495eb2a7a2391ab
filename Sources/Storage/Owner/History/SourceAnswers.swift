import QuloudCore

/// What the sources that a recovery awaits say about their catalog heads, as far as they are within reach.
package struct SourceAnswers: Sendable {
    package let heard: Set<NodeID>
    /// The peers among them that have no head under this recovery phrase.
    package let headless: Set<NodeID>
    /// One of them has a head that this history does not contain.
    package let hasNews: Bool

    package init(asking awaited: [RecoverySource], in context: OwnerContext) async throws {
        let survey = HeadSurvey(context)
        let ids = Set(awaited.map(\.id))
        try await survey.ask(ids.intersection(context.stores.attached.map(\.id)))
        do {
            if !context.settings.isAlone { try await Self.askPeers(among: awaited, survey, context) }
        } catch is FabricError {
            // Status reports the broker, and the peers stay awaited.
            try Task.checkCancellation()
        }
        headless = context.headlessSources(survey.headless, among: Set(survey.kept.keys)).intersection(ids)
        heard = context.sources(among: Set(survey.kept.keys)).intersection(ids)
        let history = Set(try await context.catalog.history())
        hasNews = survey.found.contains { !history.contains($0.record.mark) }
    }

    private static func askPeers(among awaited: [RecoverySource], _ survey: HeadSurvey, _ context: OwnerContext)
        async throws
    {
        try await survey.ask(Set(awaited.filter { $0.kind == .member }.map(\.id)))
        guard awaited.contains(.network) else { return }
        try await survey.askAll(expecting: [], others: context.settings.placement.discovery * 2)
    }
}

extension OwnerContext {
    /// The ids of the sources that have spoken, given the nodes that have. This node's own holder is not the network.
    func sources(among answering: Set<NodeID>) -> Set<NodeID> {
        let hasPeer = answering.contains { $0 != ownNode && kind(of: $0).isPeer }
        return answering.union(hasPeer ? [RecoverySource.network.id] : [])
    }

    /// The ids of the sources that are peers and have no head. The network has one if any peer does.
    func headlessSources(_ headless: Set<NodeID>, among answering: Set<NodeID>) -> Set<NodeID> {
        sources(among: answering).subtracting(sources(among: answering.subtracting(headless))).subtracting(stores.ids)
    }

    /// The one gate against a fork after a recovery: a head signed now would be a rival of any newer one that an unheard
    /// source has, and a release could take chunks that only such a head leads to.
    /// - Throws: `HistoryError.awaiting`, `CatalogError`.
    package func requireAllSources() async throws {
        let awaited = try await catalog.awaitedSources()
        guard awaited.isEmpty else { throw HistoryError.awaiting(awaited) }
    }
}
