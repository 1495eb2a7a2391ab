import QuloudCore

/// Which entries a restore takes, by patterns as in restic. A pattern that matches a folder covers everything in it, and
/// an exclude wins over an include.
package struct RestoreFilter: Sendable {
    private struct Pattern {
        let search: SearchPattern
        /// It ends in a slash.
        let isForFolders: Bool
    }

    private let includes: [Pattern]
    private let excludes: [Pattern]
    /// The folders above the matches.
    private var leading: Set<TreePath> = []

    package init(includes: [RawText], excludes: [RawText]) throws(Failure) {
        (self.includes, self.excludes) = (try includes.map(Self.pattern), try excludes.map(Self.pattern))
    }

    private static func pattern(_ text: RawText) throws(Failure) -> Pattern {
        guard !text.starts(with: "!") else {
            throw Failure(
                .usage, "\(text): a restore has no negated patterns",
                hint: "restore the exception separately with --include; for a name that starts with !, write \\!")
        }
        let slash = UInt8(ascii: "/")
        let bytes = text.bytes.last == slash ? Array(text.bytes.dropLast()) : text.bytes
        let isRelative = bytes.first != slash && bytes.contains(slash)
        guard let pattern = SearchPattern(isRelative ? Array("**/".utf8) + bytes : bytes) else {
            throw Failure(.usage, "\(text) is not a valid pattern", hint: "give a pattern in quotes, such as '*.jpg'")
        }
        return Pattern(search: pattern, isForFolders: text.bytes.last == slash)
    }

    package func matches(_ path: TreePath, isFolder: Bool = false) -> Bool {
        let ends = path.bytes.indices.filter { path.bytes[$0] == UInt8(ascii: "/") } + [path.bytes.count]
        func isCovered(by patterns: [Pattern]) -> Bool {
            patterns.contains { pattern in
                ends.dropLast(pattern.isForFolders && !isFolder ? 1 : 0).contains {
                    pattern.search.matches(path.bytes[..<$0])
                }
            }
        }
        return (includes.isEmpty || isCovered(by: includes)) && !isCovered(by: excludes)
    }

    /// Notes a match, so that the folders above it are restored too.
    package mutating func lead(to path: TreePath) {
        var folder = path.parent
        while folder != .base, leading.insert(folder).inserted { folder = folder.parent }
    }

    func leads(through folder: TreePath) -> Bool { leading.contains(folder) }
}
