import QuloudCore
import QuloudHolder
import QuloudMembership
import QuloudOwner

/// `quloud friends rename`.
package struct RenameFriendRequest: Operation {
    package static let name = "rename-friend"
    package static let fabricNeed = FabricNeed.never

    package var friend: String
    package var newName: String
    package init(_ friend: String, to newName: String) { (self.friend, self.newName) = (friend, newName) }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> FriendsReport {
        let hub = try node.requiredHub()
        try await hub.rename(friend, to: newName)
        return await FriendsReport(hub)
    }
}
