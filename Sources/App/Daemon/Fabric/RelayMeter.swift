import QuloudCore
import QuloudFiles
import QuloudNATS
import QuloudNetwork
import QuloudServices
import QuloudSystem
import QuloudTLS

/// Applies the node's rate limits to its broker's connections from beyond the LAN. nats-server cannot limit them, so
/// the node takes the broker's port and forwards it.
struct RelayMeter: Sendable {
    let limits: LinkLimits
    private let up: RateRule
    private let down: RateRule
    private let host: String

    /// nil where there is no limit, or no other machine can connect.
    init?(_ limits: LinkLimits?, _ configured: Configuration.Limits, broker: BrokerConfig) {
        let up = (try? RateRule(configured.up)) ?? RateRule()
        let down = (try? RateRule(configured.down)) ?? RateRule()
        guard let limits, up.hasLimit || down.hasLimit, !broker.listensOnLoopbackOnly else { return nil }
        self.limits = limits
        self.up = up
        self.down = down
        // nats-server takes 0.0.0.0 to include IPv6.
        host = broker.listenHost == "0.0.0.0" ? "::" : broker.listenHost
    }

    func front(log: @escaping FabricLog) -> EmbeddedBroker.Front {
        { (port: UInt16, innerPort: UInt16) throws -> EmbeddedBroker.CloseFront in
            let forwarder = try self.forward(port, to: innerPort, log: log)
            return { forwarder.close() }
        }
    }

    private func forward(_ port: UInt16, to innerPort: UInt16, log: @escaping FabricLog) throws -> Forwarder {
        guard let loopback = IPAddress(literal: BrokerConfig.innerHost) else {
            throw Failure(.failed, "\(BrokerConfig.innerHost) is not an IP address")
        }
        var handlers = Forwarder.Handlers()
        handlers.isMetered = { Self.isBeyondLAN($0) }
        handlers.greeting = { BrokerConfig.greeting($0, for: $1.description) }
        handlers.failed = { log(Note(.brokerDelayed, "cannot accept connections to the broker: \($0)")) }
        return try Forwarder(
            host: host, port: port, to: Endpoint(loopback, port: innerPort), up: Self.meter(limits.up, up),
            down: Self.meter(limits.down, down), handlers: handlers)
    }

    private static func meter(_ limit: RateLimit, _ rule: RateRule) -> Forwarder.Meter {
        let share = RelayShare(sharing: limit, by: rule, time: SystemTime())
        return Forwarder.Meter(allowance: { share.allowance }, pay: { await share.pay($0) })
    }

    /// True when in doubt, so that the limit holds.
    private static func isBeyondLAN(_ ip: IPAddress) -> Bool {
        guard ip.scope != .loopback else { return false }
        guard let own = try? Interfaces.read().addresses else { return true }
        return !own.contains { $0.ip == ip } && !OwnNetwork(subnets: own.compactMap { $0.subnet }).isLocal(ip)
    }
}
