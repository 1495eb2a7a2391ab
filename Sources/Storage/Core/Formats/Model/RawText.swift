/// A path, a name or a pattern, byte for byte. As text, on a terminal and in JSON, it is what `PathText` makes of it.
package struct RawText: Hashable, Sendable {
    package let bytes: [UInt8]

    package init(bytes: some Sequence<UInt8>) { self.bytes = Array(bytes) }
    package init(_ text: some StringProtocol) { bytes = Array(text.utf8) }

    /// The text that it is; nil when it is not UTF-8.
    package var exactText: String? { String(validating: bytes, as: UTF8.self) }

    package func starts(with prefix: RawText) -> Bool { bytes.starts(with: prefix.bytes) }

    /// Can be typed again.
    package var text: String { PathText.text(bytes) }
}

extension RawText: CustomStringConvertible, ExpressibleByStringLiteral, Comparable {
    package var description: String { text }
    package init(stringLiteral text: String) { self.init(text) }
    package static func < (left: RawText, right: RawText) -> Bool { left.bytes.lexicographicallyPrecedes(right.bytes) }
}

extension RawText: Codable {
    package init(from decoder: any Decoder) throws {
        let container = try decoder.singleValueContainer()
        guard let bytes = PathText.bytes(try container.decode(String.self)) else {
            throw DecodingError.dataCorruptedError(in: container, debugDescription: "invalid quoting in a path")
        }
        self.init(bytes: bytes)
    }

    package func encode(to encoder: any Encoder) throws {
        var container = encoder.singleValueContainer()
        try container.encode(text)
    }
}
