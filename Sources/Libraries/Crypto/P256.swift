import CCrypto

/// ECDSA on NIST P-256 with SHA-256, which every TPM 2.0 can sign with.
package enum P256 {
    /// Bytes of a public key (x, then y) and of a signature (r, then s).
    package static let count = 64

    /// False, never a trap, for other lengths or a point that is not on the curve.
    package static func verify(signature: [UInt8], message: [UInt8], publicKey: [UInt8]) -> Bool {
        guard signature.count == count, publicKey.count == count else { return false }
        return quloud_p256_verify(signature, SHA256.hash(message).bytes, publicKey) == 1
    }
}
