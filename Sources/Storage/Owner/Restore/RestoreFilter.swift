import QuloudCore

/// Which entries a restore takes, by patterns as in restic. A pattern that matches a folder covers everything in it, and
/// an exclude wins over an include.
package struct RestoreFilter: Sendable {
    private let includes: [SearchPattern]
    private let excludes: [SearchPattern]
    /// The folders above the matches.
    private var leading: Set<TreePath> = []

    package init(includes: [RawText], excludes: [RawText]) throws(Failure) {
        (self.includes, self.excludes) = (try includes.map(Self.pattern), try excludes.map(Self.pattern))
    }

    private static func pattern(_ text: RawText) throws(Failure) -> SearchPattern {
        let slash = UInt8(ascii: "/")
        let bytes = text.bytes.last == slash ? Array(text.bytes.dropLast()) : text.bytes
        let isRelative = bytes.first != slash && bytes.contains(slash)
        guard let pattern = SearchPattern(isRelative ? Array("**/".utf8) + bytes : bytes) else {
            throw Failure(.usage, "\(text) is not a valid pattern", hint: "give a pattern in quotes, such as '*.jpg'")
        }
        return pattern
    }

    package func matches(_ path: TreePath) -> Bool {
        let ends = path.bytes.indices.filter { path.bytes[$0] == UInt8(ascii: "/") } + [path.bytes.count]
        func isCovered(by patterns: [SearchPattern]) -> Bool {
            patterns.contains { pattern in ends.contains { pattern.matches(path.bytes[..<$0]) } }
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
