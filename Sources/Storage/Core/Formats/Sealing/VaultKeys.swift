import QuloudCrypto

/// What one epoch of a vault can do: seal, find what was sealed, and fetch it. Whoever has its secret can neither challenge, renew nor let go
/// of a chunk.
package struct VaultKeys: Sendable {
    package static let secretCount = 32

    package let epoch: EpochID
    private let sealing: SecretBytes
    private let retrieval: SecretBytes
    /// Keys the fingerprints of plaintext chunks.
    package let fingerprint: SecretBytes
    /// Seeds the gear table, so that cut points reveal nothing about content.
    package let chunking: SecretBytes

    /// - Parameter secret: 32 bytes.
    package init(_ epoch: EpochID, secret: SecretBytes) {
        self.epoch = epoch
        sealing = KDF.derive(from: secret, purpose: "sealing")
        retrieval = KDF.derive(from: secret, purpose: "retrieval")
        fingerprint = KDF.derive(from: secret, purpose: "fingerprint")
        chunking = KDF.derive(from: secret, purpose: "chunking")
    }

    /// Finds chunks that were stored already; keyed, so that nobody else can test a guess.
    /// - Parameter digest: SHA-256 of the plaintext.
    package func fingerprint(of digest: Bytes32) -> Fingerprint {
        digest.withUnsafeBytes { Fingerprint(HMACSHA256.authenticate(key: fingerprint, parts: [$0])) }
    }

    /// The content key of a payload: a function of what is sealed, so the fixed nonce is used once per key.
    func contentKey(payload identity: [UInt8]) -> Bytes32 {
        KDF.derive(from: sealing, purpose: "content", context: identity).withUnsafeBytes { raw in
            Bytes32 { $0.copyMemory(from: raw) }
        }
    }

    /// `r, R`: the right to fetch a chunk that was sealed in this epoch.
    package func retrievalKeys(of chunk: ChunkID) throws(CryptoError) -> ClaimKeys {
        try ClaimKeys(of: chunk, from: retrieval)
    }
}

extension ClaimKeys {
    /// - Parameter parent: a secret that is used for nothing else.
    init(of chunk: ChunkID, from parent: SecretBytes) throws(CryptoError) {
        let wide = KDF.derive(from: parent, purpose: "chunk-scalar", context: chunk.value.bytes, count: 64)
        try self.init(secret: Scalar(reducing64: wide))
    }
}
