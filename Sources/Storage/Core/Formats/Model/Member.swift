import QuloudCrypto

/// Somebody who may use the broker of a fabric.
package struct Member: Sendable, Equatable {
    package var name: String
    package let node: NodeID
    /// The Ed25519 key that it logs in with.
    package let login: Bytes32
    package let joined: Timestamp
    package var roles: Set<MemberRole>

    package init(
        name: String, node: NodeID, login: Bytes32, joined: Timestamp, roles: Set<MemberRole> = MemberRole.usual
    ) {
        self.roles = roles
        (self.name, self.node, self.login, self.joined) = (name, node, login, joined)
    }
}
