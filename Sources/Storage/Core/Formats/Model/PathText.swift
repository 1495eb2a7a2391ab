/// Paths, names and patterns as text without losing a byte: on Linux they mostly, but not always, are UTF-8.
///
/// What is harmless text stands as it is, everything else in the quotes `$'…'` that shells understand, so that it can be
/// typed again, with three octal digits for each byte that would not show. No two have the same text.
package enum PathText {
    package static func text(_ bytes: some Sequence<UInt8>) -> String {
        let bytes = Array(bytes)
        let plain = String(validating: bytes, as: UTF8.self)
        if let plain, !isQuoted(plain), plain.unicodeScalars.allSatisfy(\.isPlain) { return plain }
        return quoted(bytes)
    }

    /// Reads back what `text` wrote; nil for quotes that it does not write.
    package static func bytes(_ text: String) -> [UInt8]? {
        guard isQuoted(text) else { return Array(text.utf8) }
        guard let bytes = unquoted(Array(text.utf8)), self.text(bytes).utf8.elementsEqual(text.utf8) else { return nil }
        return bytes
    }

    /// By bytes: for a string, a quote with an accent on it is another character.
    private static func isQuoted(_ text: String) -> Bool { text.utf8.starts(with: "$'".utf8) }

    private static func quoted(_ bytes: [UInt8]) -> String {
        var result = "$'"
        var rest = bytes[...]
        while !rest.isEmpty {
            let (character, count) = first(of: rest)
            if let character, character != "'", character != "\\" {
                result.unicodeScalars.append(character)
            } else {
                for byte in rest.prefix(count) {
                    let digits = String(byte, radix: 8)
                    result += "\\" + String(repeating: "0", count: 3 - digits.count) + digits
                }
            }
            rest = rest.dropFirst(count)
        }
        return result + "'"
    }

    /// The first character and its bytes; nil for a byte that is none, and for what must not show.
    private static func first(of bytes: ArraySlice<UInt8>) -> (character: Unicode.Scalar?, count: Int) {
        for count in 1...4 where bytes.count >= count {
            guard let text = String(validating: bytes.prefix(count), as: UTF8.self),
                let scalar = text.unicodeScalars.first
            else { continue }
            return (scalar.isPlain ? scalar : nil, count)
        }
        return (nil, 1)
    }

    private static func unquoted(_ text: [UInt8]) -> [UInt8]? {
        guard text.count >= 3, text.last == UInt8(ascii: "'") else { return nil }
        var bytes: [UInt8] = []
        var rest = text[2..<(text.count - 1)]
        while let byte = rest.popFirst() {
            guard byte == UInt8(ascii: "\\") else {
                bytes.append(byte)
                continue
            }
            guard rest.count >= 3, let value = UInt8(String(decoding: rest.prefix(3), as: UTF8.self), radix: 8) else {
                return nil
            }
            bytes.append(value)
            rest = rest.dropFirst(3)
        }
        return bytes
    }
}

extension Unicode.Scalar {
    /// Shows as itself: neither a control character nor one that turns the direction of writing.
    package var isPlain: Bool {
        switch value {
        case 0..<0x20, 0x7F..<0xA0, 0x200E, 0x200F, 0x2028...0x202E, 0x2066...0x2069: false
        default: true
        }
    }
}
