/// A node that is no longer in a fabric.
package struct RetiredNode: Sendable, Equatable {
    package let node: NodeID
    package let name: String
    /// The machine that took its place. It has none of the chunks that the old one stored.
    package let successor: NodeID?

    package init(_ node: NodeID, name: String, successor: NodeID? = nil) {
        (self.node, self.name, self.successor) = (node, name, successor)
    }
}

extension Roster {
    /// The nodes of an earlier roster that this one lacks, the broker host included. A recovered host learns from a
    /// member's roster before it answers that member, so its answer lacks no node merely for not knowing it.
    package func retired(since earlier: Roster) -> [RetiredNode] {
        let (now, before) = (names, earlier.names)
        return before.filter { now[$0.key] == nil }.sorted { $0.key < $1.key }.map { node, name in
            let namesake = members.first { $0.name == name && before[$0.node] == nil }
            return RetiredNode(node, name: name, successor: node == earlier.host ? host : namesake?.node)
        }
    }
}
