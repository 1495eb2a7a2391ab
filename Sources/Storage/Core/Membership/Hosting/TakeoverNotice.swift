import QuloudCrypto

/// A member's signed word that it runs a new broker for a network whose host is gone. It binds nobody: each member's
/// operator decides whether to follow.
package struct TakeoverNotice: Sendable, Equatable {
    /// The key of the network that is continued, and the number of its last roster that the successor has.
    package let formerKey: Bytes32
    package let formerNumber: UInt64
    package let fabricKey: Bytes32
    /// The fingerprint of the new broker's certificate authority.
    package let authority: Bytes32
    package let addresses: [String]

    package static let sizeMax = 4096
    private static let domain = "quloud/v1/takeover_notice"

    package init(
        formerKey: Bytes32, formerNumber: UInt64, fabricKey: Bytes32, authority: Bytes32, addresses: [String]
    ) {
        (self.formerKey, self.formerNumber) = (formerKey, formerNumber)
        (self.fabricKey, self.authority) = (fabricKey, authority)
        self.addresses = Array(addresses.prefix(Roster.addressesMax))
    }

    /// Asks a broker for its notice. The broker is not authenticated yet, so it sees only a hash of the key.
    package static func request(for formerKey: Bytes32) -> [UInt8] {
        WireWriter(.takeoverRequest).bytes + SHA256.hash(formerKey.bytes).bytes
    }

    package func signed(by successor: Ed25519.KeyPair) -> [UInt8] {
        var writer = WireWriter(.takeoverNotice)
        writer.put(formerKey)
        writer.put(formerNumber)
        writer.put(fabricKey)
        writer.put(authority)
        writer.put(UInt8(addresses.count))
        for address in addresses { writer.put(short: address.utf8) }
        return writer.signed(by: successor, domain: Self.domain)
    }

    package static func verified(
        _ bytes: [UInt8], from successor: NodeID, continuing formerKey: Bytes32
    ) throws(MessageError) -> TakeoverNotice {
        do {
            var reader = try WireReader(bytes, expecting: .takeoverNotice, signedBy: successor.value, domain: domain)
            guard try reader.bytes32() == formerKey else { throw MessageError.foreign }
            let (number, key, authority) = (try reader.integer(UInt64.self), try reader.bytes32(), try reader.bytes32())
            let count = Int(try reader.integer(UInt8.self))
            guard count <= Roster.addressesMax else { throw MessageError.oversized }
            let addresses = try (0..<count).map { _ in try reader.text() }
            try reader.finish()
            return TakeoverNotice(
                formerKey: formerKey, formerNumber: number, fabricKey: key, authority: authority, addresses: addresses)
        } catch { throw MessageError(error) }
    }
}
