import QuloudCore
import QuloudMembership
import QuloudOwner
import QuloudRuntime

/// `quloud friends remove`: ends the friend's login, once nothing depends on its copies.
package struct RemoveFriendRequest: Operation {
    package static let name = "remove-friend"
    package static let fabricNeed = FabricNeed.never

    package var friend: String
    /// Removes it at once, even if it has the only copies.
    package var isForced: Bool?
    package init(_ friend: String, isForced: Bool = false) { (self.friend, self.isForced) = (friend, isForced) }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> FriendReport {
        let hub = try node.requiredHub()
        if await !hub.members.contains(where: { $0.name == friend }), try await hub.withdraw(friend) {
            return FriendReport(name: friend, node: "", joinedAt: nil)
        }
        if isForced != true, let member = node.friends.node(called: friend) {
            try await node.refuseCoHost(member, to: "remove the member")
        }
        if isForced != true, await node.machineStatus().failures?.contains(where: { $0.component == .owner }) == true {
            throw Failure(
                .partly, "cannot remove \(friend): the owner role is not running, and your data may depend on it",
                hint: "check `quloud status`, or add --force")
        }
        if isForced != true, let owner = try? node.owner(), !owner.context.settings.readsOnly,
            let member = await hub.members.first(where: { $0.name == friend })
        {
            let stranded = try await owner.evacuate(member.node, observer: OperationEvent.observer(emit))
            guard stranded == 0 else {
                throw Failure(
                    .partly,
                    "cannot remove \(friend): \(Wording.count(stranded, "chunk")) of your data could not be "
                        + "restored without it, and no other holder accepted a replica",
                    hint: "invite another member first, or add --force to remove \(friend) anyway; "
                        + "`quloud status --if-lost \(Wording.argument(friend))` lists the affected files")
            }
        }
        let member = try await hub.remove(friend)
        var report = FriendReport(member)
        report.copiesGivenUp = try await (try? node.owner())?.giveUp([member.node])
        try await hub.retire(RetiredNode(member.node, name: member.name))
        await hub.recordMembers()
        return report
    }
}
