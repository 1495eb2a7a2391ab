import QuloudCrypto

/// Everything an owner's keys can do, derived from one 32-byte root secret, each key for one purpose.
package struct OwnerKeys: Sendable {
    package static let rootCount = 32

    /// For what belongs to no vault: the list of snapshots.
    package let own: VaultKeys
    /// Of what was sealed with `own`.
    package let ownership: Ownership
    /// Of the `ProofFactors` of all that is sealed while these are the owner's keys.
    package let factors: SecretBytes
    private let ownSecrets: (reading: SecretBytes, ownership: SecretBytes)
    private let mailboxes: SecretBytes
    private let headSealing: SecretBytes
    private let ringSealing: SecretBytes
    private let storeSealing: SecretBytes
    private let fileSealing: SecretBytes
    /// The secret of a fabric that is founded under these keys.
    let fabric: SecretBytes
    /// Seals the secret of a fabric that was founded under earlier ones.
    let fabricEscrow: SecretBytes
    /// Signs catalog heads.
    package let head: Ed25519.KeyPair
    /// What others share with this owner.
    package let contact: ContactKeys

    /// - Parameter root: 32 bytes.
    package init(root: SecretBytes) throws(CryptoError) {
        guard root.count == Self.rootCount else { throw .malformedKey }
        ownSecrets = (KDF.derive(from: root, purpose: "own-vault"), KDF.derive(from: root, purpose: "ownership"))
        let name = KDF.derive(from: root, purpose: "own-epoch").withUnsafeBytes { Array($0.prefix(8)) }
        own = VaultKeys(
            EpochID(name.reduce(0) { $0 << 8 | UInt64($1) }), secret: ownSecrets.reading)
        factors = KDF.derive(from: root, purpose: "proof-factors")
        ownership = Ownership(secret: ownSecrets.ownership, factors: factors)
        mailboxes = KDF.derive(from: root, purpose: "mailbox")
        headSealing = KDF.derive(from: root, purpose: "head-sealing")
        ringSealing = KDF.derive(from: root, purpose: "ring-sealing")
        storeSealing = KDF.derive(from: root, purpose: "store-sealing")
        fileSealing = KDF.derive(from: root, purpose: "file-sealing")
        fabric = Self.fabricSecret(root: root)
        fabricEscrow = KDF.derive(from: root, purpose: "fabric-escrow")
        head = try Ed25519.KeyPair(seed: KDF.derive(from: root, purpose: "head"))
        contact = try ContactKeys(
            signing: KDF.derive(from: root, purpose: "contact-signing"),
            sealing: KDF.derive(from: root, purpose: "contact-sealing"))
    }

    /// What the keys of a fabric derive from that this owner founds: its words bring it back.
    package static func fabricSecret(root: SecretBytes) -> SecretBytes { KDF.derive(from: root, purpose: "fabric") }

    package var headKey: HeadKey { HeadKey(head.publicKey) }

    /// `own`, for the key ring of an owner that has other keys: what was sealed with it can be fetched and let go from there.
    package func ownEpoch(at moment: Timestamp) -> KeyRing.Epoch {
        KeyRing.Epoch(
            id: own.epoch, name: KeyRing.nameless, number: 1, begunAt: moment, secret: ownSecrets.reading,
            ownership: ownSecrets.ownership, factors: factors)
    }

    /// The X25519 keys of the mailbox with that number.
    package func mailbox(number: UInt64) throws(CryptoError) -> SealedBox.KeyPair {
        var context = WireWriter(capacity: 8)
        context.put(number)
        return try SealedBox.KeyPair(
            seed: KDF.derive(from: mailboxes, purpose: "mailbox-number", context: context.bytes))
    }

    package var sealingHeads: HeadSealing { HeadSealing(key: headKey, secret: headSealing) }
    var sealingStores: HeadSealing { HeadSealing(key: headKey, secret: storeSealing) }
    var sealingFiles: HeadSealing { HeadSealing(key: headKey, secret: fileSealing) }

    package func sealHead(_ content: [UInt8]) throws(CryptoError) -> [UInt8] { try sealingHeads.seal(content) }
    package func openHead(_ sealed: [UInt8]) throws(CryptoError) -> [UInt8] { try sealingHeads.open(sealed) }

    /// Catalogs and lists of snapshots hold the ring sealed: they lie on disks beside the keys of chunks.
    package func sealRing(_ ring: KeyRing) throws(CryptoError) -> [UInt8] {
        try HeadSealing(key: headKey, secret: ringSealing).seal(ring.encoded)
    }
    /// - Throws: `CryptoError`, `WireError`.
    package func openRing(_ sealed: [UInt8]) throws -> KeyRing {
        try KeyRing(encoded: HeadSealing(key: headKey, secret: ringSealing).open(sealed))
    }

    /// The key that owner and node share for one chunk: `o·A` on this side (protocol, section 8).
    package func pairwiseKey(
        ownership: ClaimKeys, agreementKey: AgreementKey, chunk: ChunkID
    ) throws(CryptoError) -> [UInt8] {
        let node = try Point(validating: agreementKey.value)
        return StorageProof.pairwiseKey(
            shared: try node.times(ownership.secret), ownershipKey: ownership.publicPoint, agreementKey: agreementKey,
            chunk: chunk)
    }
}
