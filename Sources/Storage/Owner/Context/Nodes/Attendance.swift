import QuloudCore
import Synchronization

/// When nodes let a question go by last, and who was there at the last look around: what a process remembers of nodes, by the
/// clock that only goes forward. How long they have been silent in all is in the catalog.
package final class Attendance: Sendable {
    private struct State {
        var missedAt: [NodeID: Duration] = [:]
        var roll: (roll: Roll, at: Duration)?
        var excusedUntil: [NodeID: Duration] = [:]
        var answering: Int?
        var hasOwnHolder = false
        var reconnectEnd = Duration.zero
        var vanished: Set<NodeID> = []
        var swept: Set<NodeID> = []
        var retiredAt: [NodeID: Duration] = [:]
        var unusable: Set<NodeID> = []
        var restarted: Set<NodeID> = []
    }
    private let state = Mutex(State())

    package let space = HolderSpace()
    package let faults = RetrievalFaults()
    let greetings = GreetingLog()
    package let sightings = Sightings()
    /// Fulfilled once this process has asked its holders whether they are there.
    package let firstCheck = Promise<Void>()

    package init() {}

    /// When the node let a question go by before, in this process.
    func missed(_ node: NodeID, at uptime: Duration) -> Duration? {
        state.withLock { $0.missedAt.updateValue(uptime, forKey: node) }
    }
    func answered(_ nodes: some Sequence<NodeID>) {
        state.withLock { state in
            for node in nodes { state.missedAt[node] = nil }
        }
    }
    /// Nodes that let a question go by after that moment.
    func missed(since uptime: Duration) -> Set<NodeID> {
        state.withLock { Set($0.missedAt.filter { $0.value > uptime }.keys) }
    }
    /// Nodes were gone right after a challenge. Returns those that were so after the one before, too: a node that dies does it once.
    func vanishedAgain(_ nodes: Set<NodeID>) -> Set<NodeID> {
        state.withLock { state in
            defer { state.vanished.formUnion(nodes) }
            return state.vanished.intersection(nodes)
        }
    }
    func answeredChallenge(_ nodes: Set<NodeID>) { state.withLock { $0.vanished.subtract(nodes) } }
    /// Nothing came of asking the node for what it was given up with.
    func excuse(_ node: NodeID, until uptime: Duration) { state.withLock { $0.excusedUntil[node] = uptime } }
    func excused(at uptime: Duration) -> Set<NodeID> {
        state.withLock { Set($0.excusedUntil.filter { $0.value > uptime }.keys) }
    }
    /// How many holders are worth waiting for: as many as answered the last question to everybody, and one at least; nil when
    /// nobody asked one yet.
    var answering: Int? { state.withLock(\.answering) }
    func note(answering count: Int) { state.withLock { $0.answering = max(count, 1) } }
    /// This node's own holder answers broadcasts too, although it is never counted among the holders.
    var hasOwnHolder: Bool { state.withLock(\.hasOwnHolder) }
    func noteOwnHolder() { state.withLock { $0.hasOwnHolder = true } }
    /// The broker has started with this process, so peers may be absent until then only because they are reconnecting.
    package func expectReconnects(until uptime: Duration) { state.withLock { $0.reconnectEnd = uptime } }
    package func expectsReconnects(at uptime: Duration) -> Bool { state.withLock { uptime < $0.reconnectEnd } }
    /// Once in this process, for each node that is leaving.
    func isFirstSweep(of node: NodeID) -> Bool { state.withLock { $0.swept.insert(node).inserted } }
    /// Nodes that were removed or declared lost. A receipt that was still on its way must not make them count again.
    var retired: Set<NodeID> { state.withLock { Set($0.retiredAt.keys) } }
    func retire(_ nodes: Set<NodeID>, at uptime: Duration) {
        state.withLock { state in
            for node in nodes { state.retiredAt[node] = uptime }
        }
    }
    /// Nodes answered a request that was sent at `uptime`. Those that were retired before it are back.
    func reinstate(_ nodes: Set<NodeID>, askedAt uptime: Duration) {
        state.withLock { $0.retiredAt = $0.retiredAt.filter { !nodes.contains($0.key) || $0.value >= uptime } }
    }
    /// Holders that answer, but whose stores do not work.
    package var unusable: Set<NodeID> { state.withLock(\.unusable) }
    func note(unusable: Set<NodeID>, among asked: Set<NodeID>) {
        state.withLock { $0.unusable = $0.unusable.subtracting(asked).union(unusable) }
    }
    func note(restarted nodes: [NodeID]) { state.withLock { $0.restarted.formUnion(nodes) } }
    /// The holders that may have started since the last call.
    func takeRestarted() -> Set<NodeID> {
        state.withLock { state in
            defer { state.restarted = [] }
            return state.restarted
        }
    }
    func keep(_ roll: Roll, at uptime: Duration) { state.withLock { $0.roll = (roll, uptime) } }
    /// Of nodes that hold something and want it moved away, as they said last.
    package var leaving: [NodeID: LeaveNotice] { state.withLock { $0.roll?.roll.leaving ?? [:] } }
    func roll(since uptime: Duration) -> Roll? {
        state.withLock { state in state.roll.flatMap { $0.at >= uptime ? $0.roll : nil } }
    }
}
