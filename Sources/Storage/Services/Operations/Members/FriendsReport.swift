import QuloudCore
import QuloudHolder
import QuloudMembership
import QuloudOwner

package struct FriendsReport: Codable, Sendable, Equatable {
    package var friends: [FriendReport]
    /// This node's id, if another node is the broker host.
    package var isHere: String?
    /// The address that the broker is moving to.
    package var nextAddress: String?
    /// Invitations that have not been used yet.
    package var invited: [Invited]?
    /// On the broker host: the quota that an invitation proposes; nil if there is a default quota, or no holder.
    package var proposedQuotaBytes: Int64?
    /// Machines that are no members, but may read their own backups here.
    package var guests: [Guest]?

    package struct Guest: Codable, Sendable, Equatable {
        package var node: String
        package var expiresAt: Int64
    }

    package struct Invited: Codable, Sendable, Equatable {
        package var name: String
        package var expiresAt: Int64
    }
}

extension FriendsReport {
    init(_ hub: HubService) async {
        let move = await hub.move
        self.init(
            friends: await hub.members.map { member in
                var friend = FriendReport(member)
                friend.knowsNextAddress = move?.informed.contains(member.node)
                return friend
            }, nextAddress: move?.address)
        invited = await hub.invited.map { Invited(name: $0.name, expiresAt: $0.expires.milliseconds) }
    }

    /// How this node reaches each friend, and its guests.
    mutating func addLinks(of node: NodeServices) async {
        if let admitted = node.guests?() {
            let current = admitted.filter { $0.value > node.now() }.sorted { $0.key < $1.key }
            guests = current.map { Guest(node: $0.key.description, expiresAt: $0.value.milliseconds) }
        }
        await node.surveyLinks?()
        guard let links = await node.machineStatus().links else { return }
        for index in friends.indices {
            let peer = links.peer(friends[index].node)
            friends[index].path = peer?.path
            friends[index].isLocal = peer?.isLocal
        }
    }

    /// What this node and each friend keep for each other.
    mutating func addUsage(of node: NodeServices) async throws {
        let holder = node.holder?.context
        let given = try await holder?.index.usageByMember() ?? [:]
        let taken = try await (try? node.owner())?.context.catalog.summary().byNode ?? []
        let records = try await (try? node.owner())?.context.records() ?? [:]
        for index in friends.indices {
            guard let member = NodeID(hex: friends[index].node) else { continue }
            if let holder {
                friends[index].keptHereBytes = given[holder.keys.memberTag(member)]?.storedBytes ?? 0
                friends[index].grantBytes = holder.grant(of: member)
                friends[index].returnBy = holder.grants.all[member]?.returnBy?.milliseconds
            }
            friends[index].keepsForUsBytes = taken.first { $0.node.id == member }?.sealedBytes
            friends[index].record = records[member].map(ReliabilityReport.init)
        }
    }
}
