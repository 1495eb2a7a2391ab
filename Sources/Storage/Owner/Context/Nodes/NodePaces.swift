import QuloudCore
import Synchronization

/// What is known of the links of single nodes: one set for what comes from them, one for what they take.
package final class NodePaces: Sendable {
    private let paces = Mutex<[NodeID: LinkPace]>([:])

    package init() {}

    func begin(_ bytes: Int, at node: NodeID, now: Duration) -> LinkPace.Passage {
        paces.withLock { $0[node, default: LinkPace()].begin(bytes, now: now) }
    }

    func end(_ passage: LinkPace.Passage, at node: NodeID, now: Duration) {
        paces.withLock { $0[node]?.end(passage, now: now) }
    }

    func giveUp(_ passage: LinkPace.Passage, at node: NodeID) { paces.withLock { $0[node]?.giveUp(passage) } }

    func forget(_ passage: LinkPace.Passage, at node: NodeID) { paces.withLock { $0[node]?.forget(passage) } }

    /// As `LinkPace.allowance`.
    func allowance(for bytes: Int, at node: NodeID) -> Duration {
        paces.withLock { ($0[node] ?? LinkPace()).allowance(for: bytes) }
    }

    /// As `LinkPace.width`, for the slowest of the nodes.
    func width(at nodes: Set<NodeID>, within range: ClosedRange<Int>) -> Int {
        let widths = paces.withLock { paces in nodes.compactMap { paces[$0]?.width(within: range) } }
        return widths.min() ?? LinkPace().width(within: range)
    }

    /// Who would be through with one more chunk sooner has a lower rank; those that are about as fast have the same.
    func rank(of node: NodeID) -> Int {
        let wait = paces.withLock { $0[node]?.wait(for: Limits.sealedChunkSizeMax) } ?? .zero
        return Int(wait / .milliseconds(500))
    }

    /// Who was slow once would never be asked again, and could not show that it is faster by now.
    func forgetIdle() { paces.withLock { $0 = $0.filter { $0.value.underWay > 0 } } }

    /// Bytes in a second.
    func speed(at node: NodeID) -> Double? { paces.withLock { $0[node]?.speed } }

    /// Whether anything is known of it.
    func isKnown(_ node: NodeID) -> Bool { paces.withLock { $0[node]?.speed != nil } }
}
