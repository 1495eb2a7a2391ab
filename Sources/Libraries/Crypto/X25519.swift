import CSodium

/// Diffie–Hellman on Curve25519 (RFC 7748).
package enum X25519 {
    package struct KeyPair: Sendable {
        private let secret: SecretBytes
        package let publicKey: Bytes32

        /// - Parameter secret: 32 bytes.
        /// - Throws: `malformedKey` for any other length.
        package init(secret: SecretBytes) throws(CryptoError) {
            try Sodium.start()
            guard secret.count == 32 else { throw .malformedKey }
            self.secret = secret
            publicKey = Bytes32 { open in
                _ = secret.withUnsafeBytes { crypto_scalarmult_base(open.bytes, $0.bytes) }
            }
        }

        /// The keys that messages are sealed to for whoever signs with `signing`: `X25519.key(of:)` finds the public one.
        package init(of signing: Ed25519.KeyPair) throws(CryptoError) {
            try self.init(
                secret: SecretBytes(count: 32) { out in
                    signing.withSecretKey { _ = crypto_sign_ed25519_sk_to_curve25519(out.bytes, $0.bytes) }
                })
        }

        package static func generate() throws(CryptoError) -> KeyPair { try KeyPair(secret: SecretBytes(random: 32)) }

        /// What both sides come to.
        /// - Throws: `malformedKey` for a public key of small order.
        func shared(with other: Bytes32) throws(CryptoError) -> SecretBytes {
            var isDone = false
            let shared = SecretBytes(count: 32) { out in
                secret.withUnsafeBytes { own in
                    other.withUnsafeBytes { isDone = crypto_scalarmult(out.bytes, own.bytes, $0.bytes) == 0 }
                }
            }
            guard isDone else { throw .malformedKey }
            return shared
        }
    }

    /// The key on this curve of somebody who is known by an Ed25519 key. Both uses of one key are safe side by side with a KEM like that of
    /// `HPKE` (Thormarker 2021, IACR ePrint 2021/509).
    /// - Throws: `malformedKey` when it is no such key.
    package static func key(of signer: Bytes32) throws(CryptoError) -> Bytes32 {
        try Sodium.start()
        var isDone = false
        let key = Bytes32 { out in
            isDone = signer.withUnsafeBytes { crypto_sign_ed25519_pk_to_curve25519(out.bytes, $0.bytes) == 0 }
        }
        guard isDone else { throw .malformedKey }
        return key
    }
}
