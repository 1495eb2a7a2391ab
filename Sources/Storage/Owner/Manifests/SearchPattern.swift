import QuloudCore

/// A pattern for finding entries in snapshots: for names, or with a slash in it for whole paths.
package struct SearchPattern: Sendable {
    private let glob: Glob
    private let isPath: Bool
    private let ignoresCase: Bool
    /// Names may have brackets in them.
    private let text: ArraySlice<UInt8>

    /// - Parameter text: as a pattern of `ExcludePattern`. `nil` for one that matches nothing.
    package init?(_ text: [UInt8], ignoresCase: Bool = false) {
        let slash = UInt8(ascii: "/")
        isPath = text.contains(slash)
        self.ignoresCase = ignoresCase
        let typed = isPath && text.first == slash ? text.dropFirst() : text[...]
        self.text = ignoresCase ? NameFolding.caseless(typed) : NameFolding.composed(typed)
        guard let glob = Glob(self.text, isPath: isPath) else { return nil }
        self.glob = glob
    }

    /// - Parameter path: names joined by `/`.
    package func matches(_ path: ArraySlice<UInt8>) -> Bool {
        var wanted = path
        if !isPath, let slash = path.lastIndex(of: UInt8(ascii: "/")) { wanted = path[(slash + 1)...] }
        wanted = ignoresCase ? NameFolding.caseless(wanted) : NameFolding.composed(wanted)
        return glob.matches(wanted) || wanted.elementsEqual(text)
    }
}
