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

    /// The same for each line of a text.
    package static func lines(_ text: String, indent: String = "") -> String {
        text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).map { indent + line(String($0)) }
            .joined(separator: "\n")
    }
}
