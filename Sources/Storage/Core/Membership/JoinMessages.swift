import QuloudCrypto

/// A guest's first word: it wants in by this invitation.
package struct JoinHello: Sendable, Equatable {
    /// Drawn by the guest, 16 bytes.
    package let visit: [UInt8]
    package let invitation: UInt16
    package let share: Bytes32

    package static let visitCount = 16

    package var encoded: [UInt8] {
        var writer = WireWriter(.joinHello, capacity: 64)
        writer.put(raw: visit)
        writer.put(invitation)
        writer.put(share)
        return writer.bytes
    }

    package init(visit: [UInt8], invitation: UInt16, share: Bytes32) {
        (self.visit, self.invitation, self.share) = (visit, invitation, share)
    }

    package init(_ bytes: [UInt8]) throws(WireError) {
        var reader = try WireReader(bytes, expecting: .joinHello)
        self.init(visit: try reader.raw(Self.visitCount), invitation: try reader.integer(), share: try reader.bytes32())
        try reader.finish()
    }
}

/// Who a guest is.
package struct GuestCard: Sendable, Equatable {
    package let node: NodeID
    /// The Ed25519 key that it logs in to the broker with.
    package let login: Bytes32

    package init(node: NodeID, login: Bytes32) { (self.node, self.login) = (node, login) }
}

/// What a guest takes home.
package struct Welcome: Sendable, Equatable {
    /// What the others call it.
    package let name: String
    /// The node that let it in.
    package let host: NodeID
    package let hostName: String
    /// Signs lists of members.
    package let fabricKey: Bytes32

    package init(name: String, host: NodeID, hostName: String, fabricKey: Bytes32) {
        (self.name, self.host, self.hostName, self.fabricKey) = (name, host, hostName, fabricKey)
    }
}

/// What the two sides of a visit share once both have the other's half: keys for one message each way.
struct VisitKeys: Sendable {
    private let key: SecretBytes
    /// Names this exchange, for what is signed in it.
    private let name: [UInt8]

    init(_ key: SecretBytes, _ hello: JoinHello, host share: Bytes32) {
        self.key = key
        name = hello.visit + hello.share.bytes + share.bytes
    }

    private enum Side: UInt8 { case guest = 1, host = 2 }

    func seal(_ card: GuestCard, by node: Ed25519.KeyPair) throws(CryptoError) -> [UInt8] {
        var writer = WireWriter(capacity: 128)
        writer.put(card.node)
        writer.put(card.login)
        writer.put(raw: node.sign(Self.transcript(card, in: name)))
        return try seal(writer.bytes, .guest)
    }

    func card(_ sealed: [UInt8]) throws -> GuestCard {
        var reader = WireReader(try open(sealed, .guest))
        let card = GuestCard(node: try reader.id(), login: try reader.bytes32())
        let signature = try reader.raw(Ed25519.signatureCount)
        try reader.finish()
        // Whoever joins as a node has its key.
        guard
            Ed25519.verify(
                signature: signature, message: Self.transcript(card, in: name), publicKey: card.node.value)
        else { throw MessageError.badSignature }
        return card
    }

    func seal(_ welcome: Welcome) throws(CryptoError) -> [UInt8] {
        var writer = WireWriter(capacity: 256)
        writer.put(short: welcome.name.utf8)
        writer.put(welcome.host)
        writer.put(short: welcome.hostName.utf8)
        writer.put(welcome.fabricKey)
        return try seal(writer.bytes, .host)
    }

    func welcome(_ sealed: [UInt8]) throws -> Welcome {
        var reader = WireReader(try open(sealed, .host))
        let welcome = Welcome(
            name: try reader.text(), host: try reader.id(), hostName: try reader.text(), fabricKey: try reader.bytes32()
        )
        try reader.finish()
        return welcome
    }

    private static func transcript(_ card: GuestCard, in visit: [UInt8]) -> [UInt8] {
        var writer = WireWriter(capacity: 256)
        writer.put(short: "quloud/v1/join".utf8)
        writer.put(raw: visit)
        writer.put(card.node)
        writer.put(card.login)
        return writer.bytes
    }

    /// Tag, nonce, ciphertext. The cipher does not commit to its key, so that one ciphertext could try many guesses at once; the tag does.
    private func seal(_ plain: [UInt8], _ side: Side) throws(CryptoError) -> [UInt8] {
        let nonce = AEAD.randomNonce()
        let sealed =
            nonce
            + (try AEAD.seal(
                plain, key: KDF.derive(from: key, purpose: "join-seal", context: [side.rawValue]), nonce: nonce))
        return tag(sealed, side).bytes + sealed
    }

    private func open(_ bytes: [UInt8], _ side: Side) throws(CryptoError) -> [UInt8] {
        guard let tag = Bytes32(bytes.prefix(32)), bytes.count >= 32 + AEAD.nonceCount,
            self.tag(Array(bytes.dropFirst(32)), side).constantTimeEquals(tag)
        else { throw .authenticationFailed }
        let sealed = bytes.dropFirst(32)
        return try AEAD.open(
            Array(sealed.dropFirst(AEAD.nonceCount)),
            key: KDF.derive(from: key, purpose: "join-seal", context: [side.rawValue]),
            nonce: Array(sealed.prefix(AEAD.nonceCount)))
    }

    private func tag(_ sealed: [UInt8], _ side: Side) -> Bytes32 {
        HMACSHA256.authenticate(
            key: KDF.derive(from: key, purpose: "join-tag", context: [side.rawValue]), parts: sealed)
    }
}

/// What both sides of a visit see of the broker: in TLS, who its authority is.
package struct JoinChannel: Sendable, Equatable {
    /// SHA-256 of the authority's certificate.
    package let authority: Bytes32
    package init(authority: Bytes32) { self.authority = authority }
    var bytes: [UInt8] { Array("quloud/v1/join".utf8) + authority.bytes }
}
