import QuloudCore

/// What somebody has typed into the search field: a pattern, or words. One word must be in an entry's name, and the others
/// anywhere in its path, so a pasted path is found too.
package struct TypedSearch: Sendable {
    package let patterns: [RawText]
    private let words: [ArraySlice<UInt8>]

    package init(_ typed: String) {
        let text = String(typed.drop(while: \.isWhitespace).reversed().drop(while: \.isWhitespace).reversed())
        let parts = text.split { $0.isWhitespace || $0 == "/" }.map(String.init)
        guard !text.contains(where: "*?".contains) else {
            (patterns, words) = ([RawText(text)], [])
            return
        }
        let literals = (parts.isEmpty ? [""] : parts).map {
            RawText("*\($0.replacing("\\", with: "\\\\").replacing("[", with: "\\["))*")
        }
        // Brackets are as often part of a name as of a pattern.
        patterns = (parts.count == 1 && text.contains("[") ? [RawText(text)] : []) + literals
        words = parts.count > 1 ? parts.map { NameFolding.caseless(Array($0.utf8)[...]) } : []
    }

    /// For an entry that one of the patterns matches.
    package func accepts(_ path: RawText) -> Bool {
        guard !words.isEmpty else { return true }
        let folded = NameFolding.caseless(path.bytes[...])
        return words.allSatisfy { folded.firstRange(of: $0) != nil }
    }
}
