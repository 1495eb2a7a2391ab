/// HKDF with SHA-256 (RFC 5869), for keys of up to 32 bytes.
enum HKDF {
    static func extract(salt: some ByteView, _ parts: [any ByteView]) -> SecretBytes {
        secret(HMACSHA256.authenticate(key: salt, parts: parts), count: Bytes32.count)
    }

    static func expand(_ key: SecretBytes, _ parts: [any ByteView], count: Int) -> SecretBytes {
        precondition((1...Bytes32.count).contains(count), "hkdf: wrong length")
        return secret(HMACSHA256.authenticate(key: key, parts: parts + [[1] as [UInt8]]), count: count)
    }

    private static func secret(_ tag: Bytes32, count: Int) -> SecretBytes {
        tag.withUnsafeBytes { SecretBytes(copying: UnsafeRawBufferPointer(rebasing: $0.prefix(count))) }
    }
}
