import CCrypto

/// A keystream (RFC 8439) that hides bytes, and shows them again; nothing proves that they are the same.
package enum ChaCha20 {
    // SAFETY: fetched once, never freed, and only read; libcrypto permits sharing. It uses wider vectors than libsodium does.
    private nonisolated(unsafe) static let cipher = EVP_CIPHER_fetch(nil, "ChaCha20", nil)

    /// The keystream alone, as random numbers that follow from a key.
    package static func stream(_ count: Int, key: SecretBytes) -> [UInt8] {
        [UInt8](unsafeUninitializedCapacity: count) { buffer, initialised in
            let target = UnsafeMutableRawBufferPointer(rebasing: UnsafeMutableRawBufferPointer(buffer).prefix(count))
            target.initializeMemory(as: UInt8.self, repeating: 0)
            mask(UnsafeRawBufferPointer(target), into: target, key: key)
            initialised = count
        }
    }

    /// Writes as many bytes to `target` as there are.
    /// - Parameter key: 32 bytes, used for one text only.
    package static func mask(
        _ bytes: UnsafeRawBufferPointer, into target: UnsafeMutableRawBufferPointer, key: SecretBytes
    ) {
        precondition(target.count >= bytes.count && key.count == AEAD.keyCount)
        guard !bytes.isEmpty else { return }
        let context = EVP_CIPHER_CTX_new()
        defer { EVP_CIPHER_CTX_free(context) }
        let counterAndNonce = [UInt8](repeating: 0, count: 16)
        var written: Int32 = 0
        let isDone =
            context != nil
            && key.withUnsafeBytes { EVP_EncryptInit_ex2(context, cipher, $0.bytes, counterAndNonce, nil) } == 1
            && EVP_EncryptUpdate(context, target.bytes, &written, bytes.bytes, Int32(bytes.count)) == 1
        precondition(isDone && written == bytes.count, "chacha20: libcrypto failed")
    }
}
