import QuloudConfiguration
import QuloudCore
import QuloudNetwork
import QuloudRuntime
import QuloudServices
import QuloudSystem
import Synchronization

/// Keeps track of the addresses at which other machines can reach this node.
package final class Reachability: Sendable {
    private struct Addresses: Equatable {
        var own = OwnNetwork()
        var broker: [Endpoint] = []
    }

    /// How soon a change on this machine is noticed. Looking causes no traffic.
    static let tick = Duration.seconds(5)

    let node: NodeID
    let logger: Logger
    private let known = Mutex(ReachabilityFacts(Configuration(), linkPort: nil, brokerPort: nil))
    private let isOn = Atomic(false)
    private let addresses = Latest(Addresses())
    private let pool = BlockingPool(label: "quloud.interfaces", width: 1)

    package init(of node: NodeID, logger: Logger) {
        self.node = node
        self.logger = logger
    }

    /// - Parameters:
    ///   - configuration: nil while the node has no links.
    ///   - linkPort: nil if the node does not listen for links.
    ///   - brokerPort: nil unless the node is the broker host.
    package func configure(_ configuration: Configuration?, linkPort: UInt16? = nil, brokerPort: UInt16? = nil) {
        isOn.store(configuration != nil, ordering: .relaxed)
        var new = ReachabilityFacts(configuration ?? Configuration(), linkPort: linkPort, brokerPort: brokerPort)
        do throws(Errno) { new.interfaces = try Interfaces.read() } catch { Self.report(error, to: logger) }
        new.seen = facts.seen
        update { [new] in $0 = new }
    }

    package var own: OwnNetwork { addresses.value.own }

    /// Each as `host:port`: the router's mapped address first, then this machine's own.
    var brokerAddresses: [String] { addresses.value.broker.map(\.description) }

    /// nil while the node has no links.
    package var advice: ReachAdvice? { isOn.load(ordering: .relaxed) ? facts.advice : nil }

    var facts: ReachabilityFacts { known.withLock { $0 } }

    /// Takes the address from which the broker sees this node connect. Without one, the last one still holds.
    package func note(seenByBroker address: String?) {
        guard let address, let ip = IPAddress(literal: address), ip != facts.seen else { return }
        update { $0.seen = ip }
    }

    /// Yields whenever `own` or `brokerAddresses` changes. A slow reader gets one element for several changes.
    package func changes() -> AsyncStream<Void> { addresses.changes() }

    /// Runs until cancelled.
    /// - Parameter found: gets each address that is announced on the LAN for one of `members`. Any machine there can
    ///   announce any, so only a handshake shows who listens.
    package func run(
        members: @escaping @Sendable () -> Set<NodeID>, found: @escaping @Sendable (NodeID, Endpoint) -> Void
    ) async {
        let settings = facts
        await withTaskGroup(of: Void.self) { group in
            group.addTask { await self.watchInterfaces() }
            if settings.mapsPorts { group.addTask { await self.mapPorts() } }
            if settings.findsOnLAN { group.addTask { await self.discover(members: members, found: found) } }
            if settings.findsOnLAN, let port = settings.brokerPort {
                group.addTask { await self.answerCalls(on: port) }
            }
        }
    }

    func update(_ change: @Sendable (inout ReachabilityFacts) -> Void) {
        known.withLock { facts in
            change(&facts)
            let new = Addresses(own: facts.own, broker: facts.brokerEndpoints)
            if new != addresses.value { addresses.set(new) }
        }
    }

    private func watchInterfaces() async {
        var lastFailure: Errno?
        while (try? await Task.sleep(for: Self.tick)) != nil {
            do throws(Errno) {
                let interfaces = try await pool.run { () throws(Errno) -> Interfaces in try Interfaces.read() }
                update { $0.interfaces = interfaces }
                lastFailure = nil
            } catch {
                if error != lastFailure { Self.report(error, to: logger) }
                lastFailure = error
            }
        }
    }

    private static func report(_ error: Errno, to logger: Logger) {
        logger.tell(
            .workFailed, "cannot determine this machine's addresses, so members may be unable to dial it",
            [.work: .string("network interfaces"), .error: .string(error.description)])
    }
}
