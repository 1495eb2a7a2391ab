import QuloudCrypto

/// The right to challenge, renew and let go of what was sealed in one epoch. Whoever has it can read nothing.
package struct Ownership: Sendable {
    package static let secretCount = 32

    private let secret: SecretBytes
    package let proofs: ProofKeys

    /// - Parameters:
    ///   - secret: 32 bytes.
    ///   - factors: the seed of `ProofFactors`.
    package init(secret: SecretBytes, factors: SecretBytes) {
        self.secret = secret
        proofs = ProofKeys(
            masks: KDF.derive(from: secret, purpose: "proof-masks"), factors: ProofFactors(seed: factors))
    }

    /// `o, O` of a chunk.
    package func keys(of chunk: ChunkID) throws(CryptoError) -> ClaimKeys { try ClaimKeys(of: chunk, from: secret) }
}
