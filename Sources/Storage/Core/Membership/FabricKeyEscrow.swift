import QuloudCrypto

/// A fabric's secret, encrypted under the current recovery words of its broker host.
///
/// Members pin the certificate authority that derives from the host's first words, so the secret cannot change when the
/// words do. Instead members keep this escrow, which they cannot open, and offer it to a broker that shows another
/// authority. A host that is being recovered from the new words opens it and becomes the broker that they know.
package enum FabricKeyEscrow {
    private static let prefix = Array("quloud/v1/fabric-escrow".utf8)
    private static let size = prefix.count + AEAD.nonceCount + FabricKeys.secretCount + AEAD.tagCount

    package static func isEscrow(_ bytes: [UInt8]) -> Bool { bytes.count == size && bytes.starts(with: prefix) }

    /// False when the words lead to the secret by themselves.
    package static func isNeeded(for secret: SecretBytes, under keys: OwnerKeys) -> Bool {
        !keys.fabric.constantTimeEquals(secret)
    }

    package static func seal(_ secret: SecretBytes, under keys: OwnerKeys) throws(CryptoError) -> [UInt8] {
        prefix + (try sealing(keys).seal(secret.withUnsafeBytes { Array($0) }))
    }

    /// nil for anything that was not sealed under these keys.
    package static func open(_ bytes: [UInt8], with keys: OwnerKeys) -> SecretBytes? {
        guard isEscrow(bytes), var secret = try? sealing(keys).open(Array(bytes.dropFirst(prefix.count))) else {
            return nil
        }
        return SecretBytes(wiping: &secret)
    }

    private static func sealing(_ keys: OwnerKeys) -> HeadSealing {
        HeadSealing(key: keys.headKey, secret: keys.fabricEscrow)
    }
}
