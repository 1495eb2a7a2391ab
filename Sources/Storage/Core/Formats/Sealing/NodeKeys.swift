import QuloudCrypto

/// A node's keys, derived from one 32-byte secret in its key file.
package struct NodeKeys: Sendable {
    package static let secretCount = 32

    /// Ed25519; the public key is the node id.
    package let identity: Ed25519.KeyPair
    package let agreementKey: AgreementKey
    /// The seed of the Ed25519 key that the node logs in to brokers with.
    package let login: SecretBytes
    private let agreement: Scalar
    private let wrapping: SecretBytes
    private let naming: SecretBytes
    private let witnessing: SecretBytes
    let indexing: SecretBytes

    /// - Parameter secret: 32 bytes.
    package init(secret: SecretBytes) throws(CryptoError) {
        guard secret.count == Self.secretCount else { throw .malformedKey }
        identity = try Ed25519.KeyPair(seed: KDF.derive(from: secret, purpose: "identity"))
        agreement = try Scalar(reducing64: KDF.derive(from: secret, purpose: "agreement", count: 64))
        agreementKey = AgreementKey(try Point.base(times: agreement).encoded)
        login = KDF.derive(from: secret, purpose: "login")
        wrapping = KDF.derive(from: secret, purpose: "wrapping")
        naming = KDF.derive(from: secret, purpose: "naming")
        witnessing = KDF.derive(from: secret, purpose: "witnessing")
        indexing = KDF.derive(from: secret, purpose: "indexing")
    }

    /// The keys under which a node deals with strangers. Nothing in them points to its own.
    package static func alias(secret: SecretBytes) throws(CryptoError) -> NodeKeys {
        try NodeKeys(secret: KDF.derive(from: secret, purpose: "alias"))
    }

    package var id: NodeID { NodeID(identity.publicKey) }

    /// What the node cosigns checkpoints with. `name` is kept with what the witness saw: who lost the one has lost the other.
    package func witness(named name: Bytes32) throws(CryptoError) -> Ed25519.KeyPair {
        try Ed25519.KeyPair(seed: KDF.derive(from: witnessing, purpose: "witness-name", context: name.bytes))
    }

    /// Names one owner's claim on one chunk: a stolen disk or index does not tell who owns what.
    package func holdingKey(chunk: ChunkID, ownershipKey: Point) -> HoldingKey {
        holdingKey(chunk: chunk, encodedKey: ownershipKey.encoded)
    }

    func holdingKey(chunk: ChunkID, encodedKey: Bytes32) -> HoldingKey {
        let name = BLAKE2b.hash([chunk.value, encodedKey], key: naming, personal: "holding", count: 32)
        return HoldingKey(Bytes32(name) ?? Bytes32())
    }

    /// Tells whether two chunks are of one group without naming the group.
    package func groupTag(_ group: [UInt8]) -> [UInt8]? {
        guard group != StoreRequest.noGroup else { return nil }
        return BLAKE2b.hash(group, key: naming, personal: "group", count: 16)
    }

    /// Tells which chunks are one member's without naming it.
    package func memberTag(_ member: NodeID) -> [UInt8] {
        BLAKE2b.hash(member.value, key: naming, personal: "member", count: 16)
    }

    package func seal(_ plaintext: [UInt8], associatedData: [UInt8]) throws(CryptoError) -> [UInt8] {
        var sealed = AEAD.randomNonce()
        let nonce = sealed
        sealed.reserveCapacity(AEAD.nonceCount + plaintext.count + AEAD.tagCount)
        try AEAD.seal(plaintext, appendingTo: &sealed, key: wrapping, nonce: nonce, associatedData: associatedData)
        return sealed
    }

    /// Seals and appends nonce and ciphertext to `bytes`.
    func seal(
        _ plaintext: some ByteView, appendingTo bytes: inout [UInt8], associatedData: [UInt8]
    ) throws(CryptoError) {
        let nonce = AEAD.randomNonce()
        bytes.append(contentsOf: nonce)
        try AEAD.seal(plaintext, appendingTo: &bytes, key: wrapping, nonce: nonce, associatedData: associatedData)
    }

    package func open(_ sealed: ArraySlice<UInt8>, associatedData: [UInt8]) throws(CryptoError) -> [UInt8] {
        guard sealed.count >= AEAD.nonceCount + AEAD.tagCount else { throw .authenticationFailed }
        return try AEAD.open(
            sealed.dropFirst(AEAD.nonceCount), key: wrapping, nonce: Array(sealed.prefix(AEAD.nonceCount)),
            associatedData: associatedData)
    }

    /// The key that node and owner share for one chunk: `a·O` on this side (protocol, section 8).
    package func pairwiseKey(ownershipKey: Point, chunk: ChunkID) throws(CryptoError) -> [UInt8] {
        StorageProof.pairwiseKey(
            shared: try ownershipKey.times(agreement), ownershipKey: ownershipKey, agreementKey: agreementKey,
            chunk: chunk)
    }
}
