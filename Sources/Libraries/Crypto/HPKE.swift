import CSodium

/// Seals to an X25519 key, bound to a context: one message for each call. RFC 9180 in base mode, with DHKEM(X25519, HKDF-SHA256), HKDF-SHA256
/// and ChaCha20-Poly1305. Says nothing about who sealed.
package enum HPKE {
    /// Bytes that sealing adds: the sender's key of this message, and a tag.
    package static let overheadCount = Bytes32.count + tagCount
    private static let tagCount = 16

    /// - Parameter info: what the message is about. Whoever opens it says the same.
    /// - Throws: `malformedKey` for a public key of small order.
    package static func seal(
        _ message: some ByteView, to publicKey: Bytes32, info: [UInt8], associatedData: [UInt8] = []
    ) throws(CryptoError) -> [UInt8] {
        try seal(message, to: publicKey, info: info, associatedData: associatedData, from: .generate())
    }

    /// - Parameter ephemeral: used for this message and never again.
    static func seal(
        _ message: some ByteView, to publicKey: Bytes32, info: [UInt8], associatedData: [UInt8],
        from ephemeral: X25519.KeyPair
    ) throws(CryptoError) -> [UInt8] {
        let shared = try ephemeral.shared(with: publicKey)
        let keys = keys(shared, sender: ephemeral.publicKey, recipient: publicKey, info)
        var sealed = ephemeral.publicKey.bytes
        try message.withRawBytes { (message) throws(CryptoError) in
            try sealed.appendWritten(message.count + tagCount) { (out) throws(CryptoError) in
                keys.with { key, nonce in
                    _ = crypto_aead_chacha20poly1305_ietf_encrypt(
                        out.bytes, nil, message.bytes, UInt64(message.count), associatedData,
                        UInt64(associatedData.count), nil, nonce, key)
                }
            }
        }
        return sealed
    }

    /// - Throws: `authenticationFailed` when it was not sealed to this key for this, or was changed.
    package static func open(
        _ sealed: [UInt8], with own: X25519.KeyPair, info: [UInt8], associatedData: [UInt8] = []
    ) throws(CryptoError) -> SecretBytes {
        guard sealed.count >= overheadCount, let sender = Bytes32(sealed.prefix(Bytes32.count)) else {
            throw .authenticationFailed
        }
        let shared: SecretBytes
        do { shared = try own.shared(with: sender) } catch { throw .authenticationFailed }
        let keys = keys(shared, sender: sender, recipient: own.publicKey, info)
        var isGenuine = false
        let message = SecretBytes(count: sealed.count - overheadCount) { out in
            sealed[Bytes32.count...].withRawBytes { text in
                keys.with { key, nonce in
                    isGenuine =
                        crypto_aead_chacha20poly1305_ietf_decrypt(
                            out.bytes, nil, nil, text.bytes, UInt64(text.count), associatedData,
                            UInt64(associatedData.count), nonce, key) == 0
                }
            }
        }
        guard isGenuine else { throw .authenticationFailed }
        return message
    }

    // MARK: Keys (RFC 9180, sections 4.1 and 5.1)

    private struct Keys {
        let key: SecretBytes
        let nonce: SecretBytes

        func with(_ body: (_ key: UnsafePointer<UInt8>, _ nonce: UnsafePointer<UInt8>) -> Void) {
            key.withUnsafeBytes { key in nonce.withUnsafeBytes { body(key.bytes, $0.bytes) } }
        }
    }

    private static let kemSuite = Array("KEM".utf8) + [0, 0x20]
    private static let suite = Array("HPKE".utf8) + [0, 0x20, 0, 1, 0, 3]
    private static let version = "HPKE-v1"

    private static func keys(
        _ shared: SecretBytes, sender: Bytes32, recipient: Bytes32, _ info: [UInt8]
    ) -> Keys {
        let none: [UInt8] = []
        let (pair, agreed) = (sender.bytes + recipient.bytes, extract(none, kemSuite, "eae_prk", shared))
        let secret = expand(agreed, kemSuite, "shared_secret", pair, count: 32)
        let context: [UInt8] =
            [0] + bytes(extract(none, suite, "psk_id_hash", none)) + bytes(extract(none, suite, "info_hash", info))
        let schedule = extract(secret, suite, "secret", none)
        return Keys(
            key: expand(schedule, suite, "key", context, count: 32),
            nonce: expand(schedule, suite, "base_nonce", context, count: 12))
    }

    private static func extract(
        _ salt: some ByteView, _ suite: [UInt8], _ label: String, _ material: some ByteView
    ) -> SecretBytes {
        HKDF.extract(salt: salt, [version, suite, label, material])
    }

    private static func expand(
        _ key: SecretBytes, _ suite: [UInt8], _ label: String, _ context: [UInt8], count: Int
    ) -> SecretBytes {
        HKDF.expand(key, [[0, UInt8(count)] as [UInt8], version, suite, label, context], count: count)
    }

    private static func bytes(_ hash: SecretBytes) -> [UInt8] { hash.withUnsafeBytes { Array($0) } }
}
