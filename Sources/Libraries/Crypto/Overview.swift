// Cryptographic primitives from libsodium and libcrypto, with no knowledge of Quloud's formats.
//
// `SecretBytes` holds every secret. `AEAD`, `KDF`, `SHA256`, `Ed25519`, `Schnorr` and `HPKE` are the primitives that
// Core combines.
