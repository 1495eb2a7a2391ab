import QuloudCore

/// Carries steps to other nodes, in the name of one contact card.
package protocol RoomLine: Sendable {
    /// The other nodes of the network.
    func members() async throws -> Set<NodeID>
    /// What people call a node; nil for a stranger.
    func name(of node: NodeID) -> String?
    /// nil if the node does not answer in time.
    func send(_ step: some Step, to node: NodeID, timeout: Duration) async throws -> StepAnswer?
}
