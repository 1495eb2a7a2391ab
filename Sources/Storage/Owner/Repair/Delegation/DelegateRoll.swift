import QuloudCore

/// The result of a delegate's liveness check.
package struct DelegateRoll: Sendable {
    package var holders: [NodeID: DelegateRule.Holder] = [:]
    package var refusals: [NodeID: RepairRefusal] = [:]
    /// Includes holders of older releases, and excludes those whose store is out of order.
    package var responsive: Set<NodeID> = []

    /// - Parameter listed: holders that have copies, and get more time to respond.
    package init(over line: RepairLine, listed: Set<NodeID>) async throws {
        let own = line.token.terms.delegate
        var announced = Set(try await Discovery(line.context).holders().map(\.node))
        let responses = try await line.ask(announced.union(listed).union([own]).subtracting([line.token.owner]), .probe)
        guard responses[own] != nil else {
            throw FabricError(.timeout, "this node does not receive its own requests, so it cannot judge other holders")
        }
        let unheard = listed.subtracting(announced).subtracting(responses.keys)
        if !unheard.isEmpty {
            let discovery = Discovery(line.context, patience: .seconds(3))
            announced.formUnion(try await discovery.holders(expecting: unheard, isForThem: true).map(\.node))
        }
        responsive = announced.union(responses.keys)
        for (node, response) in responses {
            if case .space(let space, let label) = response { holders[node] = .init(label: label, space: space) }
            if case .refused(let reason) = response { refusals[node] = reason }
            if response == .refused(.unavailable) { responsive.remove(node) }
        }
    }
}
