import QuloudCore

/// The machines that run the network's broker.
package struct HubStatus: Codable, Sendable, Equatable {
    package struct Host: Codable, Sendable, Equatable {
        package var name: String
        package var node: String
        package var address: String
        package var state: ClusterHealth.State
        /// The version of its nats-server, if this node knows it.
        package var version: String?
        /// Why its server does not run, or which routes it lacks, if this node knows it.
        package var problem: String?

        package var lacksRoute: Bool { problem?.hasPrefix(CoHostService.noRoute) == true }
        var lacksRouteFromHost: Bool { problem?.hasPrefix(CoHostService.noRouteFromHost) == true }

        package init(name: String, node: NodeID, address: String, state: ClusterHealth.State = .unknown) {
            (self.name, self.node, self.address, self.state) = (name, node.description, address, state)
        }
    }

    package struct Successor: Codable, Sendable, Equatable {
        package var name: String
        package var addresses: [String]

        package init(name: String, addresses: [String]) { (self.name, self.addresses) = (name, addresses) }
    }

    /// The broker host, followed by the co-hosts of a cluster.
    package var hosts: [Host] = []
    /// This node is one of the hosts.
    package var isHost = false
    /// Whether the broker can store messages; nil if that has not been checked yet.
    package var isWorking: Bool?
    /// In a cluster, the lowest number of up-to-date replicas of any stream.
    package var replicas: Int?
    /// Members that offer to be co-hosts. The broker host knows all offers, and a member its own.
    package var offers: [Host] = []
    /// The only co-host that is left after another one stopped being a member. It runs no server.
    package var loneCoHost: String?
    /// Members that have started a new broker, and ask this node to follow.
    package var successors: [Successor] = []
    /// This node is the broker host in whose place the successors have started.
    package var isReplaced: Bool?
    /// After this node's takeover, the members that have not followed yet.
    package var awaited: [String] = []

    package init() {}

    package var isCluster: Bool { hosts.count > 1 }
    package var isWhole: Bool { isReplicated && hosts.allSatisfy { $0.state == .online } }
    package var isReplicated: Bool { isWorking == true && replicas ?? 0 >= ClusterHealth.replicasWanted }
}
