import QuloudConfiguration
import QuloudCore
import QuloudCrypto
import QuloudLinks
import QuloudMembership
import QuloudNATS

// Membership's ports, on NATS.

struct OwnBroker: HostedBroker {
    let provider: NATSProvider
    let server: EmbeddedBroker
    let identity: BrokerIdentity

    var isClustered: Bool { provider.isClustered }
    var version: String? { get async { await server.server?.version.description } }

    func admit(_ members: [Member], isDoorOpen: Bool) async throws {
        try await server.admit(NATSProvider.logins(members, host: provider.identity.publicKey), isDoorOpen: isDoorOpen)
    }

    func serve(_ answer: @escaping @Sendable (HostMessage, NodeID?) async -> HostMessage?) async throws {
        try await BrokerDoor.serve(at: provider.settings, answer: answer)
    }

    func push(_ roster: [UInt8], to members: [NodeID]) async throws {
        try await RosterPush.send(roster, to: members, at: provider.settings)
    }

    func renewCertificates() throws { try identity.writeCertificates() }
    func prepareStreams() async throws { try await provider.prepare() }

    func runs(in cluster: String?) async -> Bool {
        await server.tend()
        return await server.runs(in: cluster)
    }

    func restart(in plan: ClusterPlan) async throws {
        try await server.restart(in: try identity.part(of: NodeID(provider.identity.publicKey), in: plan))
    }
}

/// It follows the node's current connection.
struct NetworkHostConnection: HostConnection {
    let network: NodeNetwork
    let identity: Ed25519.KeyPair

    var isAway: Bool { network.facts?.isAway ?? (network.owner.isWanted.value || network.holder.isWanted.value) }
    var cluster: String? { network.facts?.cluster }

    func news() -> AsyncStream<HostNews> {
        AsyncStream { items in
            let listening = Task {
                await network.control.follow { control in
                    guard let connection = control?.connection else { return }
                    for await item in RosterPush.news(for: NodeID(identity.publicKey), over: connection) {
                        items.yield(item)
                    }
                }
            }
            items.onTermination = { _ in listening.cancel() }
        }
    }

    func ask(_ message: HostMessage, logsIn: Bool) async throws -> HostMessage {
        if logsIn, let provider = network.provider.value { return try await provider.askHost(message) }
        guard let control = network.control.value else { throw network.absence.value ?? NodeNetwork.noBroker }
        return try await BrokerDoor.exchange(message, as: identity, over: control.connection)
    }

    func returns(after failure: FabricError) async -> Readmission {
        await network.provider.value?.returns(after: failure) ?? .unanswered
    }
}

struct ClusterProbes: ClusterObserver {
    private let provider: NATSProvider
    private let line: StandingConnection

    init(_ provider: NATSProvider) {
        self.provider = provider
        line = StandingConnection(to: provider.settings)
    }

    func health(of cluster: String, isKnown: Bool) async -> ClusterHealth {
        guard let connection = try? await line.connection() else { return ClusterHealth(streams: []) }
        let name = isKnown ? cluster : connection.state.server?.cluster ?? cluster
        return await ClusterProbe.health(of: name, over: connection)
    }

    func isServer(at address: String?, in cluster: String) async -> Bool? {
        let url = address.map { "tls://\($0)" } ?? provider.settings.urls.first ?? ""
        return await ClusterProbe.greeting(at: url).map { $0.cluster == cluster }
    }

    func askHost(_ message: [UInt8]) async throws -> [UInt8] {
        try await BrokerDoor.ask(message, as: provider.identity, over: line.connection())
    }

    func disconnect() async { await line.close() }
}

struct BrokerVisits: BrokerVisitor {
    let configuration: Configuration
    let identity: Ed25519.KeyPair

    func askOwnHost() async throws {
        let provider = try await NATSProvider.open(configuration, directory: configuration.directory, as: identity) {
            _ in
        }
        _ = try await provider.askHost(HostMessage([]))
    }

    func authority(at address: String) async throws -> [UInt8] {
        try await BrokerDoor.authority(at: "tls://\(address)")
    }

    func ask(_ message: [UInt8], at address: String, trusting authority: [UInt8], logsIn: Bool) async throws -> [UInt8]
    {
        let directory = configuration.directory
        return try await NATSProvider.visiting("tls://\(address)", trusting: authority, in: directory) { broker in
            guard logsIn else { return try await BrokerDoor.visit(broker).ask(message) }
            var broker = broker
            broker.credentials = .nkeySeedFile(directory.login)
            broker.inbox = FabricPermissions.inbox(of: NodeID(identity.publicKey))
            return try await BrokerDoor.ask(HostMessage(message), as: identity, at: broker).content
        }
    }
}

extension PeerLinks {
    /// The members that have announced a takeover of this network, with the addresses of their brokers.
    func takeovers(continuing key: Bytes32) -> [NodeID: [String]] {
        notices.reduce(into: [:]) { found, entry in
            let (peer, heard) = entry
            guard let notice = try? TakeoverNotice.verified(heard.bytes, from: peer, continuing: key) else { return }
            // Behind a router, the successor may not know the address at which its link arrives.
            let told = notice.addresses.compactMap { HostAndPort($0, allowingPortZero: false) }
            let seen = told.first.flatMap { HostAndPort(heard.source.description, defaultPort: $0.port) }
            var usable = told.filter { address in
                IPAddress(literal: address.host)?.scope != .unusable
                    && (!address.isLoopback || heard.source.scope == .loopback)
            }
            if let seen, !usable.contains(seen) { usable.append(seen) }
            found[peer] = usable.map(\.description)
        }
    }
}
