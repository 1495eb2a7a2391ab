import Dispatch
import Synchronization

/// Applies `SilenceRule` to all broker connections of this process.
///
/// Only the oldest connection to each broker probes often. It speaks for the line, and so for the others.
final class SilenceWatch: Sendable {
    private struct Entry: Sendable {
        let id: UInt64
        let socket: BrokerSocket
        weak var core: NATSCore?
    }

    private struct State {
        /// Oldest first.
        var entries: [Entry] = []
        var nextID: UInt64 = 0
        var isRunning = false

        func probe(_ peer: [UInt8]) {
            entries.first { $0.socket.peer == peer }?.socket.keepAlive(afterSeconds: SilenceRule.probeAfter)
        }
    }

    static let shared = SilenceWatch()
    /// Some routers forget a connection that has been idle for 30 s.
    private static let idleSecondsMax = 20

    private let state = Mutex(State())
    private let queue = DispatchQueue(label: "quloud.nats.silence")

    func add(_ socket: BrokerSocket, of core: NATSCore) {
        socket.keepAlive(afterSeconds: Self.idleSecondsMax)
        let wasRunning: Bool = state.withLock { state in
            state.nextID += 1
            state.entries.append(Entry(id: state.nextID, socket: socket, core: core))
            state.probe(socket.peer)
            defer { state.isRunning = true }
            return state.isRunning
        }
        if !wasRunning { schedule([:]) }
    }

    func remove(_ socket: BrokerSocket) {
        state.withLock { state in
            state.entries.removeAll { $0.socket === socket }
            state.probe(socket.peer)
        }
    }

    var localPorts: Set<UInt16> { state.withLock { Set($0.entries.compactMap(\.socket.localPort)) } }

    func cut(using routes: BrokerRoutes) {
        let entries: [Entry] = state.withLock { $0.entries.map { $0 } }
        for entry in entries where entry.core?.settings.routes === routes { entry.socket.cut() }
    }

    private func schedule(_ rules: [[UInt8]: SilenceRule]) {
        queue.asyncAfter(deadline: .now() + .seconds(1)) { [self] in tick(rules) }
    }

    private func tick(_ rules: [[UInt8]: SilenceRule]) {
        let entries: [Entry] = state.withLock { state in
            state.isRunning = !state.entries.isEmpty
            // A real copy: the thread sanitizer cannot see when a shared buffer becomes unique again.
            return state.entries.map { $0 }
        }
        guard !entries.isEmpty else { return }
        var next: [[UInt8]: SilenceRule] = [:]
        for (peer, line) in Dictionary(grouping: entries, by: { $0.socket.peer }) {
            var readings: [UInt64: SocketReading] = [:]
            for entry in line {
                guard var reading = entry.socket.reading else { continue }
                entry.socket.count(received: reading.received)
                reading.expectsReply = entry.core?.replies.expectsReply ?? false
                readings[entry.id] = reading
            }
            var rule = rules[peer] ?? SilenceRule()
            let decision = rule.step(readings)
            next[peer] = rule
            for entry in line {
                if decision.cut.contains(entry.id) { entry.core?.fellSilent(entry.socket) }
                if decision.ping.contains(entry.id) { entry.core?.roundTrip { _ in } }
            }
        }
        schedule(next)
    }
}
