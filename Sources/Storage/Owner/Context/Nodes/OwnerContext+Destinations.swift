import QuloudCore

/// What goes between the table of destinations and the rest of the context.
extension OwnerContext {
    /// The answers to a request to all that was sent at the uptime `askedAt`.
    func note(_ announcements: [Announcement], askedAt: Duration) {
        destinations.update { $0.forgetSpace(besides: Set(announcements.map(\.node))) }
        for one in announcements {
            destinations.apply(
                .announced(one, as: isStranger(one.node) ? .stranger : .member, askedAt: askedAt), to: one.node)
        }
    }

    /// What the user calls a destination.
    func name(of node: NodeID) -> String {
        if isStranger(node) { return Strangers.namePrefix + node.short }
        return stores[node]?.store.name ?? destinations.memberName.value(node) ?? "node \(node.short)"
    }

    /// Gives the catalog the routine checks that it does not have yet.
    func saveChecks() async throws(CatalogError) {
        let unsaved = destinations.update { $0.takeUnsaved() }
        if !unsaved.sightings.isEmpty { try await catalog.saw(unsaved.sightings) }
        try await note(unsaved.reliability)
    }
}
