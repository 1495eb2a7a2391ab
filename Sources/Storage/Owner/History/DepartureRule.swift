import QuloudCore

/// Which of the members that a history names have left the network, or were replaced, since it was written.
package enum DepartureRule {
    /// - Parameter role: the lost machine's place in its network.
    package static func departed(
        among sources: [RecoverySource], from roster: Roster, role: NetworkRole?, ownNode: NodeID?
    ) -> Set<NodeID> {
        let names = roster.names
        let members = sources.filter { $0.kind == .member }
        let unlisted = members.filter { names[$0.id] == nil }
        guard roster.host != ownNode else {
            // A recovered host may still be gathering its members, so only a successor shows that one is gone.
            let successors = Set(roster.members.map(\.name))
            return Set(unlisted.filter { successors.contains($0.name) }.map(\.id))
        }
        // The roster of another network says nothing about them.
        let hasSameHost = role?.kind == .member && role?.hostName == roster.hostName
        return hasSameHost || unlisted.count < members.count ? Set(unlisted.map(\.id)) : []
    }
}
