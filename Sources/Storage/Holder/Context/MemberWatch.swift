import QuloudCore
import Synchronization

/// What a holder remembers about its members while it runs.
package final class MemberWatch: Sendable {
    private struct State {
        var nodes: [[UInt8]: NodeID] = [:]
        var unlockedUntil: [[UInt8]: Duration] = [:]
        var lastLeases: (holdings: [Holding], at: Duration)?
    }
    private let state = Mutex(State())

    /// The index knows members only by keyed tags.
    func note(_ node: NodeID, as tag: [UInt8]) { state.withLock { $0.nodes[tag] = node } }
    func node(tagged tag: [UInt8]) -> NodeID? { state.withLock { $0.nodes[tag] } }

    func unlock(_ tag: [UInt8], until uptime: Duration) { state.withLock { $0.unlockedUntil[tag] = uptime } }
    /// Tags of the members whose deletion lock the operator has lifted.
    func unlocked(at uptime: Duration) -> Set<[UInt8]> {
        state.withLock { Set($0.unlockedUntil.filter { $0.value > uptime }.keys) }
    }

    /// The cached result of `ChunkIndex.lastLeases`, which reads every row of a silent member.
    func lastLeases(since uptime: Duration) -> [Holding]? {
        state.withLock { $0.lastLeases.flatMap { $0.at >= uptime ? $0.holdings : nil } }
    }
    func keep(lastLeases: [Holding], at uptime: Duration) { state.withLock { $0.lastLeases = (lastLeases, uptime) } }
    func leasesChanged() { state.withLock { $0.lastLeases = nil } }
}
