import QuloudCore

/// Text from elsewhere, such as file names, that must not steer a terminal.
package enum SafeText {
    /// `text` on one line; control characters, and those that reverse the direction of writing, as `\u{…}`.
    package static func line(_ text: String) -> String {
        guard text.unicodeScalars.contains(where: { !$0.isPlain }) else { return text }
        var result = ""
        for scalar in text.unicodeScalars {
            if !scalar.isPlain {
                result += "\\u{\(String(scalar.value, radix: 16))}"
            } else {
                result.unicodeScalars.append(scalar)
            }
        }
        return result
    }

    /// For a finished text with its own line ends and colours. Names may hold the controls from U+0080 to U+009F, which
    /// terminals obey.
    package static func withoutC1(_ text: String) -> String {
        func isC1(_ scalar: Unicode.Scalar) -> Bool { (0x80..<0xA0).contains(scalar.value) }
        guard text.unicodeScalars.contains(where: isC1) else { return text }
        return text.unicodeScalars.map { isC1($0) ? line(String($0)) : String($0) }.joined()
    }

    /// As `line`, for each line of a text.
    package static func lines(_ text: String, indent: String = "") -> String {
        text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).map { indent + line(String($0)) }
            .joined(separator: "\n")
    }
}
