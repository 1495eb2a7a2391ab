import QuloudCrypto

/// The version of a roster, which the broker host pushes in place of a long one.
package struct RosterNotice: Hashable, Sendable {
    private let number: UInt64
    private let issued: Timestamp
    private static let prefix = Array("quloud/v1/new-roster".utf8)

    package init(_ roster: Roster) { (number, issued) = (roster.number, roster.issued) }

    /// Reads a notice or a whole roster. nil unless the fabric's key signed it.
    package init?(pushed bytes: [UInt8], by fabric: Bytes32) {
        if let roster = try? Roster.verified(bytes, by: fabric) {
            (number, issued) = (roster.number, roster.issued)
            return
        }
        var reader = WireReader(bytes)
        guard (try? reader.raw(Self.prefix.count)) == Self.prefix, let number = try? reader.integer(UInt64.self),
            let issued = try? reader.timestamp(), reader.remaining == Ed25519.signatureCount,
            Ed25519.verify(
                signature: Array(bytes[reader.position...]), message: Array(bytes[..<reader.position]),
                publicKey: fabric)
        else { return nil }
        (self.number, self.issued) = (number, issued)
    }

    package func signed(by fabric: Ed25519.KeyPair) -> [UInt8] {
        var writer = WireWriter(capacity: 128)
        writer.put(raw: Self.prefix)
        writer.put(number)
        writer.put(issued)
        return writer.bytes + fabric.sign(writer.bytes)
    }

    func isNewer(than other: RosterNotice) -> Bool { (number, issued) > (other.number, other.issued) }
}
