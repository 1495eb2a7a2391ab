import QuloudCore

/// The server that the broker host runs.
package protocol HostedBroker: Sendable {
    /// It is one server of a cluster, and works only together with others.
    var isClustered: Bool { get }
    var version: String? { get async }

    /// Lets these members log in, and nobody else any more.
    func admit(_ members: [Member], isDoorOpen: Bool) async throws
    /// Hears members, and guests without an id, until cancelled or the connection ends.
    func serve(_ answer: @escaping @Sendable (HostMessage, NodeID?) async -> HostMessage?) async throws
    func push(_ roster: [UInt8], to members: [NodeID]) async throws
    /// The server reads them with the next `admit`.
    func renewCertificates() throws

    /// Checks the server, and returns whether it runs in this cluster, or alone for nil.
    func runs(in cluster: String?) async -> Bool
    func restart(in plan: ClusterPlan) async throws
    /// Creates the streams, or gives them the replicas of a host that came late.
    func prepareStreams() async throws
}

package enum Readmission: Sendable {
    case admitted
    /// The broker works and does not want this node; or this node did not join by an invitation.
    case refused
    case unanswered
}

/// A member's way to the broker host.
package protocol HostConnection: Sendable {
    var isAway: Bool { get }
    /// The name of the cluster that this node is connected to.
    var cluster: String? { get }

    func news() -> AsyncStream<HostNews>
    /// - Parameter logsIn: uses a new connection, because only a login shows that the host has forgotten this node.
    func ask(_ message: HostMessage, logsIn: Bool) async throws -> HostMessage
    /// Goes to the door of a broker that this node could not use, whose host may have been recovered.
    func returns(after failure: FabricError) async -> Readmission
}

/// Looks at the servers of a cluster.
package protocol ClusterObserver: Sendable {
    /// - Parameter isKnown: false takes the name of the cluster that answers instead.
    func health(of cluster: String, isKnown: Bool) async -> ClusterHealth
    /// Whether the server belongs to the cluster; nil if none answers.
    /// - Parameter address: nil for the broker host's.
    func isServer(at address: String?, in cluster: String) async -> Bool?
    func askHost(_ message: [UInt8]) async throws -> [UInt8]
    func disconnect() async
}

/// A member's own server, and its connection to the broker host's. Calls that change the server must not overlap.
package protocol CoHostMachine: Sendable {
    var isServing: Bool { get async }

    func version() async throws -> String
    /// Why the server could not listen there; nil if it can.
    func obstacle(to port: UInt16, on host: String) -> String?
    func ownAddresses() throws -> [IPAddress]

    /// Checks the server, and returns whether it runs in this cluster.
    func runs(in cluster: String?) async -> Bool
    /// Starts the server, or gives the running one the members and credentials.
    func serve(_ offer: OfferRecord, in plan: ClusterPlan, with credentials: HostCredentials, for roster: Roster)
        async throws
    /// - Parameter isForGood: also deletes its store and its keys.
    func stop(isForGood: Bool) async

    /// The co-hosts that answer through the broker host's server, but not through this node's.
    func unrouted(among others: [NodeID]) async -> [NodeID]
    /// The broker host's server runs in this cluster, but has no route to this node's.
    func lacksRouteFromHost() async -> Bool
    /// Has the node's roles use the broker host's server instead of their own.
    func avoidOwnServer(_ avoids: Bool) async

    /// Returns this node's address as the host's server sees it.
    func connect() async throws -> String?
    func askHost(_ message: [UInt8]) async throws -> [UInt8]
    func disconnect() async
    /// As in `HostConnection`.
    func returns(after failure: FabricError) async -> Readmission
}

/// Reaches brokers by their addresses, each as `host:port`. An authority is a certificate in PEM.
package protocol BrokerVisitor: Sendable {
    /// Asks the host of this node's own network for its roster.
    func askOwnHost() async throws
    /// The one that the broker shows, which proves nothing yet.
    func authority(at address: String) async throws -> [UInt8]
    /// - Parameter logsIn: as a member; otherwise as a guest.
    func ask(_ message: [UInt8], at address: String, trusting authority: [UInt8], logsIn: Bool) async throws -> [UInt8]
}
