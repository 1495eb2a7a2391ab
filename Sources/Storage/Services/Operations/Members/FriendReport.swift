import QuloudCore
import QuloudHolder
import QuloudOwner

package struct FriendReport: Codable, Sendable, Equatable {
    package var name: String
    package var node: String
    /// nil for whoever runs the broker.
    package var joinedAt: Int64?
    package var knowsNextAddress: Bool?
    /// What this node keeps for it, and how much it may fill at most.
    package var keptHereBytes: Int64?
    package var grantBytes: Int64?
    /// By when it is to have moved away what is over.
    package var returnBy: Int64?
    package var keepsForUsBytes: Int64?
    /// Copies of this node's chunks that it had when it was let go.
    package var copiesGivenUp: Int?
    /// How it did in the last 30 days.
    package var record: OwnerStatus.Record?

    package init(name: String, node: String, joinedAt: Int64?) {
        (self.name, self.node, self.joinedAt) = (name, node, joinedAt)
    }

    init(_ member: Member) {
        self.init(name: member.name, node: member.node.description, joinedAt: member.joined.milliseconds)
    }
}
