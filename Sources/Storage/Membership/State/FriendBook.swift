import QuloudCore

/// The members that this node knows in its network.
package final class FriendBook: Sendable {
    package let current = Latest<Roster?>(nil)

    package init() {}

    package var roster: Roster? { current.value }

    package func learn(_ roster: Roster?) { current.set(roster) }

    /// What people call a node; nil for a stranger.
    package func name(of node: NodeID) -> String? { roster?.names[node] }

    package func node(called name: String) -> NodeID? { roster?.names.first { $0.value == name }?.key }
}
