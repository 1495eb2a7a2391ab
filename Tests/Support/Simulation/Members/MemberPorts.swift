import QuloudCore
import QuloudMembership
import QuloudRuntime

// Membership's ports, on `SimulatedBrokers`.

/// A broker host's own server.
struct SimulatedHostedBroker: HostedBroker {
    let address: String
    let brokers: SimulatedBrokers

    var isClustered: Bool { brokers.servers.value[address]?.cluster != nil }
    var version: String? { "2.15.1" }

    func admit(_ members: [Member], isDoorOpen: Bool) {
        brokers.servers.update { servers in
            servers[address]?.members = Set(members.map(\.node))
            servers[address]?.isDoorOpen = isDoorOpen
        }
    }

    func serve(_ answer: @escaping @Sendable (HostMessage, NodeID?) async -> HostMessage?) async {
        brokers.servers.update { $0[address]?.handler = answer }
        await untilCancelled()
        brokers.servers.update { $0[address]?.handler = nil }
    }

    func push(_ roster: [UInt8], to members: [NodeID]) { brokers.push(roster, to: members) }
    func runs(in cluster: String?) -> Bool { brokers.servers.value[address]?.cluster == cluster }
    func restart(in plan: ClusterPlan) { brokers.servers.update { $0[address]?.cluster = plan.name } }
    func renewCertificates() {}
    func prepareStreams() {}
}

/// All the ways in which a machine reaches brokers.
struct SimulatedMemberPorts: HostConnection, ClusterObserver, BrokerVisitor, CoHostMachine {
    let node: NodeID
    let ip: String
    let state: StateDirectory
    let settings: Latest<MemberMachine.Settings>
    let brokers: SimulatedBrokers

    private var trusted: [UInt8] { (try? state.authority.read()) ?? [] }
    private var coHostAddress: String { "\(ip):\(MemberMachine.coHostPort)" }

    /// The first broker that is up, of those that the machine knows.
    private var address: String {
        let listed = (try? state.roster.read())?.roster?.addresses ?? []
        let servers = brokers.servers.value
        return ([settings.value.broker] + listed).first { servers[$0] != nil } ?? settings.value.broker
    }

    // MARK: HostConnection

    var isAway: Bool {
        guard let server = brokers.servers.value[address] else { return true }
        return server.node != node && !server.members.contains(node)
    }

    var cluster: String? { brokers.servers.value[address]?.cluster }
    func news() -> AsyncStream<HostNews> { brokers.news(for: node) { !isAway } }
    func returns(after failure: FabricError) -> Readmission { failure.kind == .denied ? .refused : .unanswered }

    func ask(_ message: HostMessage, logsIn: Bool) async throws -> HostMessage {
        try await brokers.ask(message, at: address, trusting: trusted, as: node)
    }

    // MARK: ClusterObserver

    func health(of cluster: String, isKnown: Bool) -> ClusterHealth {
        let servers = brokers.servers.value.values.filter { $0.cluster == cluster }
        let replicas = servers.map { ClusterHealth.Replica(server: $0.node.token, silence: .zero) }
        return ClusterHealth(streams: replicas.count < 2 ? [] : [replicas])
    }

    func isServer(at address: String?, in cluster: String) -> Bool? {
        brokers.servers.value[address ?? settings.value.broker].map { $0.cluster == cluster }
    }

    func askHost(_ message: [UInt8]) async throws -> [UInt8] {
        try await ask(message, at: settings.value.broker, trusting: trusted, logsIn: true)
    }

    func disconnect() {}

    // MARK: BrokerVisitor

    func askOwnHost() async throws { _ = try await askHost([]) }
    func authority(at address: String) throws -> [UInt8] { try brokers.server(at: address).authority }

    func ask(_ message: [UInt8], at address: String, trusting authority: [UInt8], logsIn: Bool) async throws -> [UInt8]
    {
        try await brokers.ask(HostMessage(message), at: address, trusting: authority, as: logsIn ? node : nil).content
    }

    // MARK: CoHostMachine

    var isServing: Bool { brokers.servers.value[coHostAddress] != nil }
    func version() -> String { "2.15.1" }
    func obstacle(to port: UInt16, on host: String) -> String? { nil }
    func ownAddresses() -> [IPAddress] { [IPAddress(literal: ip)].compactMap(\.self) }
    func connect() -> String? { ip }
    func unrouted(among others: [NodeID]) -> [NodeID] { [] }
    func lacksRouteFromHost() -> Bool { false }
    func avoidOwnServer(_ avoids: Bool) {}
    func runs(in cluster: String?) -> Bool { isServing && brokers.servers.value[coHostAddress]?.cluster == cluster }
    func stop(isForGood: Bool) { brokers.servers.update { $0[coHostAddress] = nil } }

    func serve(_ offer: OfferRecord, in plan: ClusterPlan, with credentials: HostCredentials, for roster: Roster) {
        let server = SimulatedBrokers.Server(
            node: node, authority: trusted, cluster: plan.name, members: Set(roster.members.map(\.node)))
        brokers.servers.update { $0[coHostAddress] = server }
    }
}

struct SimulatedDoor: DoorLine {
    let address: String
    let authority: [UInt8]
    let brokers: SimulatedBrokers

    func ask(_ message: [UInt8]) async throws(FabricError) -> [UInt8] {
        try await brokers.ask(HostMessage(message), at: address, trusting: authority, as: nil).content
    }
}
