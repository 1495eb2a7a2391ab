import QuloudCore
import QuloudMembership

/// A row of a report that is about one node, and shows its member name if it has one.
protocol NamedNode {
    var node: String { get }
    var name: String? { get set }
}

extension Array where Element: NamedNode {
    mutating func name(by friends: FriendBook, isStranger: (NodeID) -> Bool = { _ in false }) {
        for index in indices {
            let node = NodeID(hex: self[index].node)
            self[index].name = node.flatMap { isStranger($0) ? StrangerStatus.name(of: $0) : friends.name(of: $0) }
        }
    }
}
