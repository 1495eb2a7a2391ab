import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudMembership
import QuloudNATS
import QuloudNetwork
import QuloudServices
import QuloudTLS

/// The node takes its broker's port and forwards it. That lets direct links share the port, applies the rate limits
/// to connections from beyond the LAN, and limits clients without a login, which nats-server cannot do.
struct BrokerFront: Sendable {
    let network: NodeNetwork

    /// nil where the server listens by itself.
    func front(
        for broker: BrokerConfig, _ configured: Configuration.Limits, log: @escaping FabricLog
    ) -> EmbeddedBroker.Front? {
        let isOpen = broker.strangers != nil
        let isWanted = configured.hasRateLimit || Self.sharesPort(broker)
        guard isOpen || isWanted && !broker.listensOnLoopbackOnly else { return nil }
        // nats-server takes 0.0.0.0 to include IPv6.
        let host = broker.listenHost == "0.0.0.0" ? "::" : broker.listenHost
        return { (port: UInt16, innerPort: UInt16, system: NATSSettings?) throws -> EmbeddedBroker.CloseFront in
            let forwarder = try forward(host, port, to: innerPort, knowsLogins: system != nil, log: log)
            let watching = system.map { settings in Task { await watchLogins(at: settings, log: log) } }
            return {
                forwarder.close()
                watching?.cancel()
            }
        }
    }

    /// Asks the server whose each new connection is, until cancelled.
    private func watchLogins(at settings: NATSSettings, log: @escaping FabricLog) async {
        let system = StandingConnection(to: settings)
        let users = network.strangers.users
        let clients: StrangerTraffic.Clients = { count in
            do {
                let newest = try await ServerClient.newest(count, over: system.connection())
                return Self.identify(newest, strangers: users.value)
            } catch {
                // The server may have restarted under another id.
                await system.close()
                throw error
            }
        }
        await network.strangers.traffic.run(asking: clients, note: log)
        await system.close()
    }

    /// By port, without those that have not logged in.
    static func identify(_ clients: [ServerClient], strangers: [String: BrokerClient]) -> [UInt16: BrokerClient] {
        var known: [UInt16: BrokerClient] = [:]
        for client in clients {
            guard let port = client.port, let login = client.login else { continue }
            switch login {
            case .guest: known[port] = .visitor
            case .member: known[port] = .member
            case .stranger(let key): known[port] = strangers[key]
            }
        }
        return known
    }

    /// Links need members. The broker's service may use a low port, though the node may not.
    private static func sharesPort(_ broker: BrokerConfig) -> Bool {
        guard let port = broker.port, port < 1024 else { return broker.members != nil }
        return broker.members != nil && ListeningPort.state(of: port, on: broker.listenHost) != .forbidden
    }

    private func forward(
        _ host: String, _ port: UInt16, to innerPort: UInt16, knowsLogins: Bool, log: @escaping FabricLog
    ) throws -> Forwarder {
        guard let loopback = IPAddress(literal: BrokerConfig.innerHost) else {
            throw Failure(.failed, "\(BrokerConfig.innerHost) is not an IP address")
        }
        var handlers = Forwarder.Handlers()
        handlers.isMetered = { Self.isBeyondLAN($0) }
        handlers.greeting = { BrokerConfig.greeting($0, for: $1.ip.description, port: $1.port) }
        if knowsLogins { handlers.pass = network.strangers.pass }
        handlers.dropped = { [crowd = network.crowd, time = SystemTime()] dropped in
            crowd.update { $0.note(dropped, at: time.uptime) }
        }
        handlers.links = { [listener = network.listener] in listener.value }
        handlers.failed = { log(Note(.brokerDelayed, "cannot accept connections to the broker: \($0)")) }
        return try Forwarder(
            host: host, port: port, to: Endpoint(loopback, port: innerPort), up: Self.meter(network.limits.up),
            down: Self.meter(network.limits.down), handlers: handlers)
    }

    private static func meter(_ limit: RateLimit) -> Forwarder.Meter {
        let share = RelayShare(sharing: limit, time: SystemTime())
        return Forwarder.Meter(allowance: { share.allowance }, pay: { await share.pay($0) })
    }

    /// True when in doubt, so that the limit holds.
    private static func isBeyondLAN(_ ip: IPAddress) -> Bool {
        guard ip.scope != .loopback else { return false }
        guard let own = try? Interfaces.read() else { return true }
        let lan = OwnNetwork(subnets: own.addresses.compactMap { $0.subnet }, router: own.gateway?.router)
        return !own.addresses.contains { $0.ip == ip } && !lan.isLocal(ip)
    }
}

extension Configuration.Limits {
    var rules: (up: RateRule, down: RateRule) {
        ((try? RateRule(up)) ?? RateRule(), (try? RateRule(down)) ?? RateRule())
    }

    var hasRateLimit: Bool { rules.up.hasLimit || rules.down.hasLimit }
}
