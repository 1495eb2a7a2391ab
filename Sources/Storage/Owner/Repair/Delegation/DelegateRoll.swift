import QuloudCore

/// The result of a delegate's liveness check.
package struct DelegateRoll: Sendable {
    package var holders: [NodeID: DelegateRule.Holder] = [:]
    package var refusals: [NodeID: RepairRefusal] = [:]
    /// Includes holders of older releases, and excludes those whose store is out of order.
    package var responsive: Set<NodeID> = []
    let asked: Set<NodeID>

    /// Asks only this node and the holders on the owner's list, so that its cost does not grow with the network.
    package init(over line: RepairLine, listed: Set<NodeID>) async throws {
        let own = line.token.terms.delegate
        try await self.init(probing: listed.union([own]), over: line, areSpare: false)
        guard responsive.contains(own) || refusals[own] != nil else {
            throw FabricError(.timeout, "this node does not receive its own requests, so it cannot judge other holders")
        }
        // Older releases ignore a probe.
        let unheard = listed.subtracting(responsive).subtracting(refusals.keys)
        responsive.formUnion(try await Discovery(line.context).online(among: unheard))
    }

    /// Asks the rest of the network.
    init(over line: RepairLine, besides asked: Set<NodeID>) async throws {
        let announced = try await Discovery(line.context).holders().map(\.node)
        try await self.init(probing: Set(announced).subtracting(asked), over: line, areSpare: true)
    }

    private init(probing nodes: Set<NodeID>, over line: RepairLine, areSpare: Bool) async throws {
        asked = nodes
        for (node, response) in try await line.ask(nodes.subtracting([line.token.owner]), .probe) {
            if case .space(let space, let label) = response {
                holders[node] = .init(label: label, space: space, isSpare: areSpare)
            }
            if case .refused(let reason) = response { refusals[node] = reason }
            if response != .refused(.unavailable) { responsive.insert(node) }
        }
    }
}
