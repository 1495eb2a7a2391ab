import QuloudCrypto

/// What a member and the broker host send each other.
package struct HostMessage: Sendable {
    package var content: [UInt8]
    /// A `FabricKeyEscrow`. It travels beside the content, where nodes that do not know of it ignore it.
    package let escrow: [UInt8]?
    /// In a response: the host pushes every new roster, so members need not poll. It also travels beside the content.
    package let hostPushes: Bool
    /// In a request: the SHA-256 of the member's roster, also beside the content; see `RosterExchange`.
    package var rosterHash: Bytes32?

    package init(_ content: [UInt8], escrow: [UInt8]? = nil, hostPushes: Bool = false) {
        (self.content, self.escrow, self.hostPushes) = (content, escrow, hostPushes)
    }
}
