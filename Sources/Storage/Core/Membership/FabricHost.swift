import QuloudCrypto

/// The node that runs a fabric's broker, as guests see it.
package struct FabricHost: Sendable {
    package let node: NodeID
    package let name: String
    /// Signs lists of members.
    package let signing: Ed25519.KeyPair
    /// Where others reach its broker at the start: `host:port`.
    package let address: String
    package let channel: JoinChannel

    package init(node: NodeID, name: String, signing: Ed25519.KeyPair, address: String, channel: JoinChannel) {
        self.node = node
        self.name = name
        self.signing = signing
        self.address = address
        self.channel = channel
    }

    /// A list of members that this node, or the one in whose place it is, signed.
    package func verified(_ roster: [UInt8]) throws(MessageError) -> Roster {
        try Roster.verified(roster, by: signing.publicKey)
    }

    package func welcome(_ member: Member, as name: String) -> Welcome {
        Welcome(name: member.name, host: node, hostName: name, fabricKey: signing.publicKey)
    }
}
