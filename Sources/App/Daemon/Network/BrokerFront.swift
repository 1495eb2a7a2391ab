import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudNATS
import QuloudNetwork
import QuloudServices
import QuloudTLS

/// The node takes its broker's port and forwards it. That lets direct links share the port, and applies the rate limits
/// to connections from beyond the LAN, which nats-server cannot do.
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
        return { (port: UInt16, innerPort: UInt16) throws -> EmbeddedBroker.CloseFront in
            let forwarder = try forward(host, port, to: innerPort, isOpen: isOpen, log: log)
            return { forwarder.close() }
        }
    }

    /// Links need members. The broker's service may use a low port, though the node may not.
    private static func sharesPort(_ broker: BrokerConfig) -> Bool {
        guard let port = broker.port, port < 1024 else { return broker.members != nil }
        return broker.members != nil && ListeningPort.state(of: port, on: broker.listenHost) != .forbidden
    }

    private func forward(
        _ host: String, _ port: UInt16, to innerPort: UInt16, isOpen: Bool, log: @escaping FabricLog
    ) throws -> Forwarder {
        guard let loopback = IPAddress(literal: BrokerConfig.innerHost) else {
            throw Failure(.failed, "\(BrokerConfig.innerHost) is not an IP address")
        }
        var handlers = Forwarder.Handlers()
        handlers.isMetered = { Self.isBeyondLAN($0) }
        handlers.greeting = { BrokerConfig.greeting($0, for: $1.ip.description, port: $1.port) }
        if isOpen { handlers.meters = network.strangers.meters }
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
