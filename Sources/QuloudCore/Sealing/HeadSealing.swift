import QuloudCrypto

/// Seals what heads lead to, bound to the key that signs them.
struct HeadSealing: Sendable {
    let key: HeadKey
    let secret: SecretBytes

    func seal(_ content: [UInt8]) throws(CryptoError) -> [UInt8] {
        let nonce = AEAD.randomNonce()
        return nonce + (try AEAD.seal(content, key: secret, nonce: nonce, associatedData: key.value.bytes))
    }

    func open(_ sealed: [UInt8]) throws(CryptoError) -> [UInt8] {
        guard sealed.count > AEAD.nonceCount else { throw .authenticationFailed }
        return try AEAD.open(
            Array(sealed.dropFirst(AEAD.nonceCount)), key: secret, nonce: Array(sealed.prefix(AEAD.nonceCount)),
            associatedData: key.value.bytes)
    }
}
