import QuloudCore

/// Cuts texts into passages: pure.
package enum TextParts {
    /// Characters of a passage, about.
    static let size = 1200
    /// Longer files are no texts that people write.
    package static let fileMax = 4 << 20
    /// A token has at least one byte, so this fits the 512 tokens of a small embedding model in any script.
    package static let windowMax = 500

    static let notUnicode = "not text in UTF-8 or UTF-16"

    /// The same as `content`, except that text in another encoding is left for the converter.
    static func contentOrDocument(of bytes: [UInt8]) -> IndexedFile.Content {
        let utf8 = TextFile.utf8(bytes)
        guard !utf8.contains(0) else { return .skipped("not text") }
        // ISO-2022-JP uses only ASCII bytes, after this escape.
        let isShifted = utf8.firstIndex(of: 0x1B).map { utf8[$0...].starts(with: "\u{1B}$".utf8) } ?? false
        return isShifted || String(validating: utf8, as: UTF8.self) == nil ? .document(bytes) : content(of: bytes)
    }

    static func content(of bytes: [UInt8], ifBlank reason: String = "empty") -> IndexedFile.Content {
        let utf8 = TextFile.utf8(bytes)
        guard !utf8.contains(0), String(validating: utf8, as: UTF8.self) != nil else {
            return .skipped(notUnicode)
        }
        let parts = passages(of: utf8).filter { !$0.allSatisfy(\.isWhitespace) }
        return parts.isEmpty ? .skipped(reason) : .passages(parts)
    }

    /// Joins short lines, and cuts long ones at a space where there is one.
    package static func passages(of bytes: [UInt8]) -> [String] {
        // Counting the characters of a string takes linear time, so each line is counted once.
        var (parts, current, currentCount) = ([String](), "", 0)
        for paragraph in String(decoding: bytes, as: UTF8.self).split(whereSeparator: \.isNewline) {
            var (rest, restCount) = (paragraph, paragraph.count)
            if !current.isEmpty, currentCount + restCount > size {
                parts.append(current)
                (current, currentCount) = ("", 0)
            }
            while restCount > size {
                var part = rest.prefix(size)
                if let space = part.suffix(size / 4).lastIndex(of: " ") { part = part[...space] }
                parts.append(String(part))
                (rest, restCount) = (rest[part.endIndex...], restCount - part.count)
            }
            currentCount += restCount + (current.isEmpty ? 0 : 1)
            current += (current.isEmpty ? "" : "\n") + rest
        }
        return current.isEmpty ? parts : parts + [current]
    }

    /// Single lines of at most `windowMax` bytes and similar length, for an embedding model. Never none.
    package static func windows(of text: String) -> [String] {
        let words = text.utf8.split { $0 <= UInt8(ascii: " ") }
        var rest = Array(words.joined(separator: [UInt8(ascii: " ")]))[...]
        var windows: [String] = []
        while !rest.isEmpty {
            let count = (rest.count + windowMax - 1) / windowMax
            var end = rest.startIndex + min(rest.count, rest.count / count + 20, windowMax)
            if end < rest.endIndex, let space = rest[..<end].suffix(40).lastIndex(of: UInt8(ascii: " ")) { end = space }
            while end < rest.endIndex, UTF8.isContinuation(rest[end]) { end -= 1 }
            windows.append(String(decoding: rest[..<end], as: UTF8.self))
            rest = rest[end...].drop { $0 == UInt8(ascii: " ") }
        }
        return windows.isEmpty ? ["."] : windows
    }
}
