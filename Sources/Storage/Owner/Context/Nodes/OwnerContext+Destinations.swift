import QuloudCore

/// What goes between the table of destinations and the rest of the context.
extension OwnerContext {
    /// Unlike the table, this knows a stranger that has not announced itself. An export's disk is a member.
    package func kind(of node: NodeID) -> DestinationKind {
        if let known = stores[node] { return known.store.kind }
        return settings.strangers?.contains(node) == true && policy.exportDisk?.node != node ? .stranger : .member
    }

    package func isStranger(_ node: NodeID) -> Bool { kind(of: node) == .stranger }

    /// Whether its announcements and receipts count. A stranger has no label, with which it could pose as a friend.
    func believes(_ node: NodeID, labelled label: String) -> Bool {
        kind(of: node).isTrusted || label.isEmpty && settings.strangers?.isListed(node) == true
    }

    /// The answers to a request to all that was sent at the uptime `askedAt`.
    func note(_ announcements: [Announcement], askedAt: Duration) {
        destinations.update { $0.forgetSpace(besides: Set(announcements.map(\.node))) }
        for one in announcements {
            destinations.apply(
                .announced(one, as: isStranger(one.node) ? .stranger : .member, askedAt: askedAt), to: one.node)
        }
    }

    /// What the user calls a destination.
    func name(of node: NodeID) -> String { stores[node]?.store.name ?? peerName(of: node) ?? "node \(node.short)" }

    /// Nil for a member whose name is not known.
    func peerName(of node: NodeID) -> String? {
        isStranger(node) ? Strangers.namePrefix + node.short : destinations.memberName.value(node)
    }

    /// For the subject of a note.
    func subject(_ node: NodeID) -> String { stores[node].map { "store \($0.store.name)" } ?? "node \(node.short)" }

    /// A sentence for each reason for which peers refuse this node. All strangers share theirs.
    package var refusalsByPeers: [String] {
        var names: [String: [String]] = [:]
        for node in destinations.nodes(where: { $0.kind.isPeer && $0.state == .refused && !$0.isRemoved }) {
            let record = destinations[node]
            let reason = record.isIncompatible ? "incompatible protocol; upgrade the older node" : record.cause?.message
            if let reason { names[reason, default: []].append(name(of: node)) }
        }
        return names.map { "cannot use \(Wording.enumeration($1.sorted())): \($0)" }.sorted()
    }

    /// Gives the catalog the routine checks that it does not have yet.
    func saveChecks() async throws(CatalogError) {
        let unsaved = destinations.update { $0.takeUnsaved() }
        if !unsaved.sightings.isEmpty { try await catalog.saw(unsaved.sightings) }
        try await note(unsaved.reliability)
    }
}
