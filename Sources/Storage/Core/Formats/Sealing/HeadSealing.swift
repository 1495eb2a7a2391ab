import QuloudCrypto

/// Seals what heads lead to, bound to the key that signs them.
package struct HeadSealing: Sendable {
    package let key: HeadKey
    package let secret: SecretBytes

    package init(key: HeadKey, secret: SecretBytes) { (self.key, self.secret) = (key, secret) }

    package func seal(_ content: [UInt8]) throws(CryptoError) -> [UInt8] {
        let nonce = AEAD.randomNonce()
        return nonce + (try AEAD.seal(content, key: secret, nonce: nonce, associatedData: key.value.bytes))
    }

    package func open(_ sealed: [UInt8]) throws(CryptoError) -> [UInt8] {
        guard sealed.count > AEAD.nonceCount else { throw .authenticationFailed }
        return try AEAD.open(
            Array(sealed.dropFirst(AEAD.nonceCount)), key: secret, nonce: Array(sealed.prefix(AEAD.nonceCount)),
            associatedData: key.value.bytes)
    }
}
