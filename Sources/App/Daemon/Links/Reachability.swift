import QuloudCore
import QuloudNetwork
import QuloudServices
import QuloudSystem
import Synchronization

/// Keeps track of the addresses at which other machines can reach this node.
final class Reachability: Sendable {
    private struct State {
        var facts: ReachabilityFacts
        var own: OwnNetwork
        var brokerEndpoints: [Endpoint]
        var lastListener: UInt64 = 0
        var listeners: [UInt64: AsyncStream<Void>.Continuation] = [:]
    }

    /// How soon a change on this machine is noticed. Looking causes no traffic.
    static let tick = Duration.seconds(5)

    let node: NodeID
    let logger: Logger
    private let state: Mutex<State>
    private let pool = BlockingPool(label: "quloud.interfaces", width: 1)

    /// - Parameters:
    ///   - linkPort: nil if the node does not listen for links.
    ///   - brokerPort: nil unless the node is the broker host.
    init(_ configuration: Configuration, node: NodeID, linkPort: UInt16?, brokerPort: UInt16?, logger: Logger) {
        self.node = node
        self.logger = logger
        var facts = ReachabilityFacts(configuration, linkPort: linkPort, brokerPort: brokerPort)
        do throws(Errno) { facts.interfaces = try Interfaces.read() } catch { Self.report(error, to: logger) }
        state = Mutex(State(facts: facts, own: facts.own, brokerEndpoints: facts.brokerEndpoints))
    }

    var own: OwnNetwork { state.withLock { $0.own } }

    /// Each as `host:port`: the router's mapped address first, then this machine's own.
    var brokerAddresses: [String] { state.withLock { $0.brokerEndpoints }.map(\.description) }

    var advice: ReachAdvice { facts.advice }

    var facts: ReachabilityFacts { state.withLock { $0.facts } }

    /// Takes the address from which the broker sees this node connect. Without one, the last one still holds.
    func note(seenByBroker address: String?) {
        guard let address, let ip = IPAddress(literal: address), ip != facts.seen else { return }
        update { $0.seen = ip }
    }

    /// Yields whenever `own` or `brokerAddresses` changes. A slow reader gets one element for several changes.
    func changes() -> AsyncStream<Void> {
        let (stream, listener) = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
        let id: UInt64 = state.withLock { state in
            state.lastListener += 1
            state.listeners[state.lastListener] = listener
            return state.lastListener
        }
        listener.onTermination = { [weak self] _ in self?.state.withLock { $0.listeners[id] = nil } }
        return stream
    }

    /// Runs until cancelled.
    /// - Parameter found: gets each address that is announced on the LAN for one of `members`. Any machine there can
    ///   announce any, so only a handshake shows who listens.
    func run(
        members: @escaping @Sendable () -> Set<NodeID>, found: @escaping @Sendable (NodeID, Endpoint) -> Void
    ) async {
        let settings = facts
        await withTaskGroup(of: Void.self) { group in
            group.addTask { await self.watchInterfaces() }
            if settings.mapsPorts { group.addTask { await self.mapPorts() } }
            if settings.findsOnLAN { group.addTask { await self.discover(members: members, found: found) } }
        }
    }

    func update(_ change: @Sendable (inout ReachabilityFacts) -> Void) {
        let waiting: [AsyncStream<Void>.Continuation] = state.withLock { state in
            change(&state.facts)
            let (own, endpoints) = (state.facts.own, state.facts.brokerEndpoints)
            guard own != state.own || endpoints != state.brokerEndpoints else { return [] }
            state.own = own
            state.brokerEndpoints = endpoints
            return Array(state.listeners.values)
        }
        for listener in waiting { listener.yield() }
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
            .workFailed, "cannot determine this machine's addresses, so peers may be unable to dial it",
            [.work: .string("network interfaces"), .error: .string(error.description)])
    }
}
