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
}
