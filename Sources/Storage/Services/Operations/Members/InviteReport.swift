import QuloudCore
import QuloudOwner

package struct InviteReport: Codable, Sendable, Equatable {
    package var name: String
    package var number: UInt16
    package var code: String
    package var isTicket: Bool
    /// The broker's address for other members, as `host:port`.
    package var address: String
    package var expiresAt: Int64
    /// Further addresses of the broker, such as the one on its LAN.
    package var otherAddresses: [String]?
    /// Why the invited machine may not reach `address`, and what to do about it.
    package var warning: String?
    /// The new member's quota on this node; nil if only the capacity limits it.
    package var quotaBytes: Int64?
    /// A quota that would leave room for the other members, if the new one has none.
    package var proposedQuotaBytes: Int64?
}
