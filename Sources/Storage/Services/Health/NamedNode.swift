import QuloudCore
import QuloudMembership

/// A row of a report that is about one node, and shows its member name if it has one.
protocol NamedNode {
    var node: String { get }
    var name: String? { get set }
}

extension Array where Element: NamedNode {
    mutating func name(by friends: FriendBook) {
        for index in indices {
            let node = NodeID(hex: self[index].node)
            self[index].name = node.flatMap { friends.name(of: $0) }
        }
    }
}
