import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudNATS
import QuloudNetwork
import QuloudServices
import QuloudTLS

/// Applies the node's rate limits to its broker's connections from beyond the LAN. nats-server cannot limit them, so
/// the node takes the broker's port and forwards it.
struct RelayMeter: Sendable {
    let limits: LinkLimits

    /// nil where there is no limit, or no other machine can connect.
    func front(
        for broker: BrokerConfig, _ configured: Configuration.Limits, log: @escaping FabricLog
    ) -> EmbeddedBroker.Front? {
        guard configured.hasRateLimit, !broker.listensOnLoopbackOnly else { return nil }
        // nats-server takes 0.0.0.0 to include IPv6.
        let host = broker.listenHost == "0.0.0.0" ? "::" : broker.listenHost
        return { (port: UInt16, innerPort: UInt16) throws -> EmbeddedBroker.CloseFront in
            let forwarder = try forward(host, port, to: innerPort, log: log)
            return { forwarder.close() }
        }
    }

    /// A running server gives up its port for the first limit, so its clients reconnect once. Later ones apply in place.
    func apply(_ configured: Configuration.Limits, to broker: EmbeddedBroker, log: @escaping FabricLog) async throws {
        guard await !broker.hasFront, let front = front(for: await broker.config, configured, log: log) else { return }
        try await broker.restart(behind: front)
    }

    private func forward(
        _ host: String, _ port: UInt16, to innerPort: UInt16, log: @escaping FabricLog
    ) throws -> Forwarder {
        guard let loopback = IPAddress(literal: BrokerConfig.innerHost) else {
            throw Failure(.failed, "\(BrokerConfig.innerHost) is not an IP address")
        }
        var handlers = Forwarder.Handlers()
        handlers.isMetered = { Self.isBeyondLAN($0) }
        handlers.greeting = { BrokerConfig.greeting($0, for: $1.description) }
        handlers.failed = { log(Note(.brokerDelayed, "cannot accept connections to the broker: \($0)")) }
        return try Forwarder(
            host: host, port: port, to: Endpoint(loopback, port: innerPort), up: Self.meter(limits.up),
            down: Self.meter(limits.down), handlers: handlers)
    }

    private static func meter(_ limit: RateLimit) -> Forwarder.Meter {
        let share = RelayShare(sharing: limit, time: SystemTime())
        return Forwarder.Meter(allowance: { share.allowance }, pay: { await share.pay($0) })
    }

    /// True when in doubt, so that the limit holds.
    private static func isBeyondLAN(_ ip: IPAddress) -> Bool {
        guard ip.scope != .loopback else { return false }
        guard let own = try? Interfaces.read().addresses else { return true }
        return !own.contains { $0.ip == ip } && !OwnNetwork(subnets: own.compactMap { $0.subnet }).isLocal(ip)
    }
}

extension Configuration.Limits {
    var rules: (up: RateRule, down: RateRule) {
        ((try? RateRule(up)) ?? RateRule(), (try? RateRule(down)) ?? RateRule())
    }

    fileprivate var hasRateLimit: Bool { rules.up.hasLimit || rules.down.hasLimit }
}
