import CSodium

/// Base 64 (RFC 4648, section 4) for public bytes: one text for each value, with its padding.
package enum Base64 {
    private static let variant = Int32(sodium_base64_VARIANT_ORIGINAL)

    package static func encode(_ bytes: some ByteView) -> String {
        bytes.withRawBytes { raw in
            // With the zero that C puts behind it.
            let room = sodium_base64_encoded_len(raw.count, variant)
            let text = [CChar](unsafeUninitializedCapacity: room) { buffer, initialised in
                if let start = buffer.baseAddress { sodium_bin2base64(start, room, raw.bytes, raw.count, variant) }
                initialised = room
            }
            return String(decoding: text.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
        }
    }

    /// `nil` for anything that `encode` does not write.
    package static func decode(_ text: some StringProtocol) -> [UInt8]? {
        let characters = text.utf8.map { CChar(bitPattern: $0) }
        // libsodium 1.0.18 takes bytes above 127 for digits.
        guard characters.count % 4 == 0, text.utf8.allSatisfy({ $0 < 0x80 }) else { return nil }
        var (count, isWhole) = (0, true)
        let bytes = [UInt8](unsafeUninitializedCapacity: characters.count / 4 * 3) { buffer, initialised in
            if let start = buffer.baseAddress {
                let status = sodium_base642bin(
                    start, buffer.count, characters, characters.count, nil, &count, nil, variant)
                isWhole = status == 0
            }
            initialised = isWhole ? count : 0
        }
        return isWhole ? bytes : nil
    }
}
