import QuloudCore
import QuloudHolder
import QuloudMembership
import QuloudOwner

/// `quloud friends`: who is in the fabric.
package struct FriendsRequest: Operation {
    package static let name = "friends"
    package static let fabricNeed = FabricNeed.never

    package init() {}

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> FriendsReport {
        var report = try await members(of: node)
        try await report.addUsage(of: node)
        await report.addLinks(of: node)
        if let hub = node.hub { report.proposedQuotaBytes = await node.holder?.context.proposedQuota(at: hub) }
        return report
    }

    private func members(of node: NodeServices) async throws -> FriendsReport {
        guard node.hub == nil else { return try await FriendsReport(node.requiredHub()) }
        await node.askForFriends()
        guard let roster = node.friends.roster else { return try await FriendsReport(node.requiredHub()) }
        let host = FriendReport(name: roster.hostName, node: roster.host.description, joinedAt: nil)
        return FriendsReport(friends: [host] + roster.members.map(FriendReport.init), isHere: node.node.description)
    }
}
