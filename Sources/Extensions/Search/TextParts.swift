/// Cuts texts into passages, and questions into words: pure.
enum TextParts {
    /// Characters of a passage, about.
    static let size = 1200
    /// Longer files are no texts that people write.
    static let fileMax = 4 << 20
    private static let endings: Set<String> = [
        "txt", "md", "markdown", "rst", "org", "tex", "csv", "tsv", "json", "yaml", "yml", "toml", "ini", "xml", "html",
        "htm",
        "eml", "srt", "log",
    ]

    /// Whether a file is worth a look, by its name.
    static func isText(_ path: String) -> Bool {
        let name = path.split(separator: "/").last ?? ""
        guard let dot = name.lastIndex(of: "."), dot != name.startIndex else { return false }
        return endings.contains(name[name.index(after: dot)...].lowercased())
    }

    /// - Returns: none for what is no text.
    static func passages(of bytes: [UInt8]) -> [String] {
        guard let text = String(validating: bytes, as: UTF8.self), !text.contains("\0") else { return [] }
        // Counting the characters of a string takes linear time, so each line is counted once.
        var (parts, current, currentCount) = ([String](), "", 0)
        for paragraph in text.split(omittingEmptySubsequences: true, whereSeparator: \.isNewline) {
            var (rest, restCount) = (paragraph, paragraph.count)
            if !current.isEmpty, currentCount + restCount > size {
                parts.append(current)
                (current, currentCount) = ("", 0)
            }
            while restCount > size {
                let part = rest.prefix(size)
                parts.append(String(part))
                (rest, restCount) = (rest[part.endIndex...], restCount - size)
            }
            currentCount += restCount + (current.isEmpty ? 0 : 1)
            current += (current.isEmpty ? "" : "\n") + rest
        }
        return current.isEmpty ? parts : parts + [current]
    }

    /// Words worth looking for.
    static func words(of question: String) -> [String] {
        let words = question.split { !$0.isLetter && !$0.isNumber }.map { $0.lowercased() }
        let long = words.filter { $0.count > 3 }
        return Array(Set(long.isEmpty ? words : long)).sorted()
    }
}
