/// Recipients as people type them: "root", "Ada <ada@example.org>", or several, separated by commas, semicolons or
/// spaces.
package struct MailAddresses: Sendable, Equatable {
    package struct Recipient: Sendable, Equatable {
        /// Empty if there is none.
        package let name: String
        package let address: String
    }

    package let recipients: [Recipient]

    package init(_ text: String) throws(InputProblem) {
        let problem = InputProblem("is not a mail address; use a value such as \"Ada <ada@example.org>\"")
        guard text.unicodeScalars.allSatisfy({ $0.properties.generalCategory != .control }) else { throw problem }
        var recipients: [Recipient] = []
        let items = Self.items(of: text)
        for (item, next) in zip(items, items.dropFirst())
        where !item.contains("@") && item.first?.isUppercase == true && next.hasSuffix(">") {
            throw InputProblem("could mean one recipient or two: put a name with a comma in double quotes")
        }
        for item in items {
            if let open = item.lastIndex(of: "<"), item.hasSuffix(">") {
                let name = item[..<open].filter { !"\"“”".contains($0) }.stripped
                recipients.append(Recipient(name: name, address: item[open...].dropFirst().dropLast().stripped))
                continue
            }
            let words = item.split(whereSeparator: \.isWhitespace)
            // "Ada ada@example.org" would also go to a local user Ada.
            guard words.count == 1 || words.allSatisfy({ $0.contains("@") }) else { throw problem }
            recipients += words.map { Recipient(name: "", address: String($0.trimmingPrefix("mailto:"))) }
        }
        let arePlain = recipients.map(\.address).allSatisfy { address in
            !address.isEmpty && !address.hasPrefix("-") && !address.contains { $0.isWhitespace || "<>".contains($0) }
        }
        guard arePlain, !recipients.isEmpty else { throw problem }
        self.recipients = recipients
    }

    /// Splits at separators outside quotes, and after each address in angle brackets.
    private static func items(of text: String) -> [String] {
        var (items, isQuoted) = ([""], false)
        for character in text {
            if "\"“”".contains(character) { isQuoted.toggle() }
            if isQuoted || !",;".contains(character) { items[items.count - 1].append(character) }
            if !isQuoted, ",;>".contains(character) { items.append("") }
        }
        return items.map(\.stripped).filter { !$0.isEmpty }
    }
}
