import QuloudCore
import QuloudHolder
import QuloudOwner

package struct FriendReport: Codable, Sendable, Equatable {
    package var name: String
    package var node: String
    /// When the member joined; nil for the broker host.
    package var joinedAt: Int64?
    package var knowsNextAddress: Bool?
    /// The space that the member uses on this node.
    package var keptHereBytes: Int64?
    /// The member's quota on this node.
    package var grantBytes: Int64?
    /// The deadline for the member to move data that exceeds its quota.
    package var returnBy: Int64?
    package var keepsForUsBytes: Int64?
    /// Copies of this node's data that the member had when it was removed.
    package var copiesGivenUp: Int?
    /// The member's reliability over the last 30 days.
    package var record: ReliabilityReport?
    /// "direct" or "relayed"; nil if this node uses no direct links.
    package var path: LinksStatus.Path?
    /// Whether a direct link stays on the LAN.
    package var isLocal: Bool?
}

extension FriendReport {
    init(_ member: Member) {
        self.init(name: member.name, node: member.node.description, joinedAt: member.joined.milliseconds)
    }
}
