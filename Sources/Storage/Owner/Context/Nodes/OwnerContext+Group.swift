import QuloudCore

extension OwnerContext {
    func holderGroup() async throws(CatalogError) -> HolderGroup {
        let nodes = try await catalog.summary().byNode.filter { $0.node.id != ownNode }
        return HolderGroup(nodes, settings: settings, salt: keys.headKey.value, now: time.now)
    }

    /// Whether this process has completed a liveness check.
    var hasCalledRoll: Bool { destinations.table.lastCheck() != nil }

    /// The nodes that are shown the custody log. One that has cosigned before stays a witness.
    func witnesses() async throws(CatalogError) -> [NodeID] {
        let group = try await holderGroup()
        var nodes = group.known
        if group.isLarge {
            let earlier = try await catalog.witnessWords().map(\.witness)
            nodes = group.members.union(group.known.intersection(earlier))
        }
        return nodes.filter { kind(of: $0).isTrusted }.sorted()
    }
}

extension HeadSurvey {
    /// Looks for heads that this catalog lacks. A process that has just started asks everybody, because an old copy of
    /// a catalog may not know today's holders. After that, a large network is asked only if the holders cannot tell.
    func askHolders(_ holding: Set<NodeID>, in context: OwnerContext) async throws {
        if context.hasCalledRoll, try await context.holderGroup().isLarge {
            try await ask(holding)
            if Set(found.flatMap(\.nodes)).count * 2 > holding.count { return }
        }
        try await askAll(expecting: holding, others: context.settings.placement.discovery)
    }
}
