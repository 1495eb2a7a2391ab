import QuloudCore

extension TOMLError {
    /// Characters that word processors and web pages put in, which look right but are not TOML.
    private static let lookalikes: [(characters: String, advice: String)] = [
        ("“”„«»", "is a typographic quote; replace these quotes with plain ones (\")"),
        ("‘’‚", "is a typographic quote; replace these quotes with plain ones (')"),
        ("\u{A0}\u{202F}", "is a non-breaking space; replace it with a plain one"),
    ]

    /// A better explanation than the parser's, if the line has one.
    package func cause(in bytes: [UInt8]) -> String? {
        let lines = TextFile.utf8(bytes).split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        guard lines.indices.contains(line - 1), !message.contains("redefine") else { return nil }
        guard let text = String(validating: lines[line - 1], as: UTF8.self) else {
            return "the line is not UTF-8; save the file as UTF-8"
        }
        for (characters, advice) in Self.lookalikes {
            // Inside a complete plain string they are text.
            let pieces = text.split(separator: "\"", omittingEmptySubsequences: false)
            let outside = pieces.indices.filter { $0.isMultiple(of: 2) || $0 == pieces.count - 1 }.map { pieces[$0] }
            if let found = outside.joined().prefix(while: { $0 != "#" }).first(where: characters.contains) {
                return "\(found.isWhitespace ? "\"\(found)\"" : String(found)) \(advice)"
            }
        }
        return nil
    }

    package var advice: String {
        if message.contains("redefine") { return "; it is already defined above, so edit it there" }
        return message.contains("parsing value") || message.contains("expected a comment or whitespace")
            ? "; text and values with a unit need quotes, as in \"20 GiB\"" : ""
    }
}
