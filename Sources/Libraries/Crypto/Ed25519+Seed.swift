import CSodium

extension Ed25519.KeyPair {
    /// The seed that gives this key, for a library that has to sign with it, as OpenSSL does in a TLS handshake.
    package func exportedSeed() -> SecretBytes {
        SecretBytes(count: 32) { seed in
            withSecretKey { key in _ = crypto_sign_ed25519_sk_to_seed(seed.bytes, key.bytes) }
        }
    }
}
