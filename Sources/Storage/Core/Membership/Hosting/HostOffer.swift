import QuloudCrypto

/// A member's consent to be a co-host. It repeats the offer every few seconds, and gets its part in the response.
package struct HostOffer: Sendable, Equatable {
    package let address: CoHostAddress
    /// New for each offer. The response names it, and the credentials are sealed to it.
    package let replyKey: Bytes32
    /// The generation for which the member needs no credentials; zero if there is none.
    package var equipped = Bytes32()
    /// Of its nats-server.
    package var version = ""
    /// Why its server does not run; empty if it does, or need not.
    package var problem = ""
    /// The last signed plan that it got, from which a recovered broker host learns its cluster.
    package var plan: [UInt8] = []

    static let fieldMax = 8192

    package init(_ address: CoHostAddress, replyKey: Bytes32) { (self.address, self.replyKey) = (address, replyKey) }

    package var encoded: [UInt8] {
        var writer = WireWriter(.hostOffer)
        address.write(to: &writer)
        writer.put(replyKey)
        writer.put(equipped)
        writer.put(short: version.plain(sizeMax: 255).utf8)
        writer.put(short: problem.plain(sizeMax: 255).utf8)
        writer.put(long: plan)
        return writer.bytes
    }

    package static func parse(_ bytes: [UInt8]) throws(WireError) -> HostOffer {
        var reader = try WireReader(bytes, expecting: .hostOffer)
        var offer = HostOffer(try CoHostAddress(from: &reader), replyKey: try reader.bytes32())
        (offer.equipped, offer.version, offer.problem) = (try reader.bytes32(), try reader.text(), try reader.text())
        offer.plan = try reader.long(limit: fieldMax)
        try reader.finish()
        return offer
    }
}

/// The broker host's response to an offer.
package struct HostAssignment: Sendable {
    /// Signed.
    package let plan: [UInt8]
    /// Only for a co-host that needs them.
    package let credentials: HostCredentials?

    private static let domain = "quloud/v1/host_assignment"

    package init(plan: [UInt8], credentials: HostCredentials?) { (self.plan, self.credentials) = (plan, credentials) }

    package func signed(by fabric: Ed25519.KeyPair, for replyKey: Bytes32) throws -> [UInt8] {
        var writer = WireWriter(.hostAssignment)
        writer.put(replyKey)
        writer.put(long: plan)
        writer.put(long: try credentials.map { try SealedBox.seal($0.encoded, to: replyKey) } ?? [])
        return writer.signed(by: fabric, domain: Self.domain)
    }

    package static func verified(
        _ bytes: [UInt8], by fabric: Bytes32, for replyKey: SealedBox.KeyPair
    ) throws(MessageError) -> HostAssignment {
        do {
            var reader = try WireReader(bytes, expecting: .hostAssignment, signedBy: fabric, domain: domain)
            guard try reader.bytes32() == replyKey.publicKey else { throw MessageError.replayed }
            let plan = try reader.long(limit: HostOffer.fieldMax)
            let sealed = try reader.long(limit: HostOffer.fieldMax)
            try reader.finish()
            return HostAssignment(
                plan: plan, credentials: sealed.isEmpty ? nil : try HostCredentials.parse(replyKey.open(sealed)))
        } catch { throw MessageError(error) }
    }
}
