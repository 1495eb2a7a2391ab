import QuloudCore
import QuloudHolder
import QuloudMembership

/// One member's use of this holder.
package struct HeldMember: Codable, Sendable, Equatable {
    /// The member's node id, or an opaque tag if this node does not know the id.
    package var id: String
    package var name: String?
    /// Space used by the member, including the trash.
    package var storedBytes: Int64
    /// The same without the trash.
    package var neededBytes: Int64?
    package var grantBytes: Int64?
    /// The deadline for the member to move data that exceeds its quota.
    package var returnBy: Int64?
    package var isFull: Bool
    /// When the member's last lease expires, if it has stopped renewing.
    package var lapsesAt: Int64?
    /// The member has left the network, or a recovered node has replaced it.
    package var isFormer = false

    package init(_ holdings: MemberHoldings) {
        (id, storedBytes, grantBytes) = (holdings.id, holdings.usage.storedBytes, holdings.quota)
        (isFull, lapsesAt) = (holdings.isFull, holdings.lapsesAt?.milliseconds)
        (neededBytes, returnBy) = (holdings.usage.neededBytes, holdings.returnBy?.milliseconds)
    }

    func named(by friends: FriendBook) -> HeldMember {
        guard let node = NodeID(hex: id) else { return self }
        var named = self
        named.name = friends.name(of: node)
        named.isFormer = named.name == nil && friends.roster != nil
        return named
    }
}
