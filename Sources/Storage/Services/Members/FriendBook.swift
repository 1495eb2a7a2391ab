import QuloudCore
import Synchronization

/// Whom this node knows in its fabric.
package final class FriendBook: Sendable {
    private let state = Mutex<Roster?>(nil)

    package init() {}

    package var roster: Roster? { state.withLock { $0 } }

    package func learn(_ roster: Roster) { state.withLock { $0 = roster } }

    /// What people call a node; nil for a stranger.
    package func name(of node: NodeID) -> String? { roster?.names[node] }

    /// Who is called so.
    package func node(called name: String) -> NodeID? { roster?.names.first { $0.value == name }?.key }
}
