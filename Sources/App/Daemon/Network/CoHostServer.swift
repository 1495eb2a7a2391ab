import QuloudConfiguration
import QuloudCore
import QuloudMembership
import QuloudNATS
import QuloudNetwork
import QuloudRuntime
import QuloudTLS

/// The nats-server of a co-host, and its connection to the broker host's own server.
actor CoHostServer: CoHostMachine {
    private let environment: NodeEnvironment
    private let front: BrokerFront
    private let routes: BrokerRoutes?
    private let host: NATSProvider
    private let line: StandingConnection
    private var broker: EmbeddedBroker?
    private var routeFront: Forwarder?
    private var probe: RouteProbe?

    init(_ environment: NodeEnvironment, provider: NATSProvider, front: BrokerFront) {
        let state = environment.directory.state
        var host = provider
        host.settings.routes = BrokerRoutes {
            let coHosts = (try? state.currentOffer())?.verifiedPlan?.coHosts.map(\.address.broker) ?? []
            let listed = (try? state.roster.read())?.roster?.addresses ?? []
            return listed.filter { !coHosts.contains($0) }.map { "tls://\($0)" }
        } search: {
            NATSProvider.searchLAN(environment.configuration.value, directory: environment.directory)
        }
        self.environment = environment
        self.host = host
        self.front = front
        routes = provider.settings.routes
        line = StandingConnection(to: host.settings)
    }

    var isServing: Bool { broker != nil }

    func version() async throws -> String {
        let path = environment.configuration.value.broker.server
        return try await ServerBinary.find(configured: path.isEmpty ? nil : path).version.description
    }

    nonisolated func obstacle(to port: UInt16, on host: String) -> String? {
        ListeningPort.obstacle(to: port, on: host)
    }
    nonisolated func ownAddresses() throws -> [IPAddress] { try Interfaces.read().addresses.map(\.ip) }

    func runs(in cluster: String?) async -> Bool {
        guard let broker else { return false }
        await broker.tend()
        return await broker.runs(in: cluster)
    }

    func serve(_ offer: OfferRecord, in plan: ClusterPlan, with own: HostCredentials, for roster: Roster) async throws {
        let configuration = environment.configuration.value
        let node = environment.keys.id
        var config = BrokerConfig(directory: environment.directory.coHost)
        config.size(by: configuration.broker)
        config.listenHost = offer.listenHost
        config.port = plan.address(of: node)?.port
        config.tls = try own.broker.install(as: "certificate", in: config.directory)
        config.cluster = try plan.part(of: node, in: config.directory) { own }
        let logins = NATSProvider.logins(roster.members, host: roster.host.value)
        if let broker { return try await broker.admit(logins, isDoorOpen: false) }
        config.members = logins
        let log = environment.logger.noting
        let routeFront = try plan.address(of: node).flatMap { try Self.forwardRoutes(at: $0, to: &config, log: log) }
        let new = EmbeddedBroker(config, log: log, behind: front.front(for: config, configuration.limits, log: log))
        try await new.start()
        broker = new
        self.routeFront = routeFront
        var near = host.settings
        near.routes = nil
        near.urls = [offer.ownURL].compactMap(\.self)
        let holds = roster.members.contains { $0.node == node && $0.roles.contains(.hold) }
        probe = holds ? RouteProbe(as: node, own: near, host: host.settings) : nil
        // On its own server, this node does not notice when another host loses power.
        routes?.reconnect()
    }

    /// The node takes the route port, because nats-server sets neither small segments nor keepalives.
    private static func forwardRoutes(
        at address: CoHostAddress, to config: inout BrokerConfig, log: @escaping FabricLog
    ) throws -> Forwarder? {
        guard !address.isLoopback, let loopback = IPAddress(literal: BrokerConfig.innerHost) else { return nil }
        let inner = Endpoint(loopback, port: try ListeningPort.free(on: BrokerConfig.innerHost, besides: address.port))
        config.cluster?.listen = inner.description
        var handlers = Forwarder.Handlers()
        handlers.failed = { log(Note(.brokerDelayed, "cannot accept routes from the other hosts: \($0)")) }
        let free = Forwarder.Meter(allowance: { nil }, pay: { _ in })
        do {
            return try Forwarder(
                host: "::", port: address.routePort, to: inner, up: free, down: free, handlers: handlers)
        } catch {
            throw Failure(
                .failed, "cannot listen on the route port \(address.routePort): \(error)",
                hint: "free the port, or choose another with `quloud hub offer --route-port PORT`")
        }
    }

    func unrouted(among others: [NodeID]) async -> [NodeID] { await probe?.unrouted(among: others) ?? [] }
    func lacksRouteFromHost() async -> Bool { await probe?.lacksRouteFromHost() ?? false }

    func avoidOwnServer(_ avoids: Bool) { routes?.avoidPreferred(avoids) }

    func stop(isForGood: Bool) async {
        await probe.take()?.close()
        await broker?.stop()
        routeFront.take()?.close()
        do { if isForGood { try await broker?.discard() } } catch {
            environment.logger.tell(.clusterFailed, "cannot delete \(environment.directory.coHost)", because: error)
        }
        broker = nil
    }

    func connect() async throws -> String? { try await line.connection().clientIP }
    func disconnect() async { await line.close() }
    func returns(after failure: FabricError) async -> Readmission { await host.returns(after: failure) }

    func askHost(_ message: [UInt8]) async throws -> [UInt8] {
        try await BrokerDoor.ask(message, as: environment.keys.identity, over: line.connection())
    }
}
