import QuloudCore

package struct TextIndexReport: Codable, Sendable, Equatable {
    package var vault: String
    /// The vault's owner; nil for a vault of this node.
    package var owner: String?
    /// Files that are in the index now.
    package var files = 0
    /// Files that this run had to read.
    package var read = 0
    package var removed = 0
    /// Files that cannot be searched, each with the reason: the first 10,000.
    package var skipped: [SkippedFile] = []
    package var skippedCount = 0
    package var passages = 0
    /// Passages that can also be found by their meaning.
    package var embedded = 0
    /// HTML and mail files that are indexed as they are written, because the converter is missing.
    package var undecoded = 0

    package var warning: String? {
        guard undecoded > 0 else { return nil }
        return
            "\(Wording.count(undecoded, "HTML or mail file")) could not be decoded; install the packages \(FileKind.packages)"
    }
}
