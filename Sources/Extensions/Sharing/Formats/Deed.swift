import QuloudCore
import QuloudCrypto

/// Who may have the key to a vault: what the owner tells its trustees. Its hash stands in the owner's custody log, and the one that stands there last
/// counts.
package struct Deed: Sendable, Equatable {
    private static let version: UInt8 = 1
    package static let domain = "quloud/v1/deed"
    package static let entitlementsMax = 64
    /// Bytes of it at most.
    static let sizeMax = 16 << 10

    package let trust: VaultTrust
    /// As its owner signed it: for whoever is entitled.
    let signedTrust: [UInt8]
    package let entitlements: [Entitlement]

    package init(_ trust: VaultTrust, _ entitlements: [Entitlement], by keys: ContactKeys) {
        (self.trust, self.entitlements) = (trust, entitlements)
        signedTrust = trust.signed(by: keys)
    }

    private init(_ signedTrust: [UInt8], _ entitlements: [Entitlement]) throws(MessageError) {
        (self.signedTrust, self.entitlements) = (signedTrust, entitlements)
        trust = try VaultTrust.verified(signedTrust)
    }

    package func signed(by keys: ContactKeys) -> [UInt8] {
        var writer = WireWriter(capacity: 4096)
        writer.put(Self.version)
        writer.put(long: signedTrust)
        writer.put(UInt8(clamping: entitlements.count))
        for entitlement in entitlements { entitlement.write(to: &writer) }
        return writer.bytes + keys.sign(writer.bytes, for: Self.domain)
    }

    package static func verified(_ bytes: [UInt8]) throws(MessageError) -> Deed {
        do {
            var reader = WireReader(bytes)
            let version = try reader.integer(UInt8.self)
            guard version == Self.version else { throw WireError.newerVersion(version) }
            let trust = try reader.long(limit: VaultTrust.sizeMax)
            let entitlements = try reader.items(0...entitlementsMax) { try Entitlement(from: &$0) }
            let signed = bytes[..<reader.position]
            let signature = try reader.raw(Ed25519.signatureCount)
            try reader.finish()
            guard Set(entitlements.map(\.key)).count == entitlements.count else { throw MessageError.malformed }
            let deed = try Deed(trust, entitlements)
            guard deed.trust.owner.signed(signed, signature, for: domain) else { throw MessageError.badSignature }
            return deed
        } catch { throw MessageError(error) }
    }
}
