import QuloudCore

/// One pattern of what a backup leaves out, as in a `.gitignore` that lies in each named folder.
package struct ExcludePattern: Sendable, Equatable {
    /// As it was given.
    package let source: [UInt8]
    /// Brings back what an earlier pattern leaves out.
    let isNegated: Bool
    /// It is matched against paths in lower case.
    let ignoresCase: Bool
    /// Ends in a slash: for directories alone.
    let forDirectories: Bool
    /// For a pattern without a slash, which is looked for in every folder.
    private var name: Glob?
    /// From the named folder.
    private var anchored: Glob?
    /// From the top of the file system: for a pattern that begins with a slash.
    private var absolute: [Glob] = []
    /// The folder that an absolute pattern begins with, as far as nothing in it has a special meaning; nil for others.
    package let absoluteFolder: SystemPath?
    /// Where the links in that folder lead; nil if it has none.
    private(set) var linkedFolder: SystemPath?

    package init(_ source: [UInt8], ignoresCase: Bool = false) {
        self.ignoresCase = ignoresCase
        let slash = UInt8(ascii: "/")
        self.source = source
        var rest =
            ignoresCase
            ? NameFolding.caseless(Self.trimmed(source)[...]) : NameFolding.composed(Self.trimmed(source)[...])
        isNegated = rest.first == UInt8(ascii: "!")
        if isNegated { rest = rest.dropFirst() }
        forDirectories = rest.last == slash
        if forDirectories { rest = rest.dropLast() }
        guard rest.contains(slash) else {
            absoluteFolder = nil
            name = Glob(rest, isPath: false)
            return
        }
        let path = rest.first == slash ? rest.dropFirst() : rest
        // "/*" means everything in the named folder, as in git, and not a named folder that lies at the top.
        let isAbsolute = rest.first == slash && (path.contains(slash) || !path.contains(where: Self.isSpecial))
        anchored = Glob(path, isPath: true)
        if isAbsolute, let anchored { absolute = [anchored] }
        // As it was spelled, because the file system does not compose names.
        let typed = Self.trimmed(source).dropFirst(isNegated ? 2 : 1).dropLast(forDirectories ? 1 : 0)
        absoluteFolder = isAbsolute ? Self.plainFolder(of: typed) : nil
    }

    /// Spaces at the end mean nothing, unless a backslash says otherwise.
    private static func trimmed(_ source: [UInt8]) -> [UInt8] {
        let end = source.lastIndex { $0 != UInt8(ascii: " ") } ?? -1
        let keeps = end >= 0 && end + 1 < source.count && source[end] == UInt8(ascii: "\\") && !isEscaped(source, end)
        return Array(source[..<(end + (keeps ? 2 : 1))])
    }

    private static func isEscaped(_ source: [UInt8], _ index: Int) -> Bool {
        source[..<index].reversed().prefix { $0 == UInt8(ascii: "\\") }.count % 2 == 1
    }

    private static func isSpecial(_ byte: UInt8) -> Bool { "*?[\\".utf8.contains(byte) }

    private static func plainFolder(of path: ArraySlice<UInt8>) -> SystemPath {
        let special = path.firstIndex(where: isSpecial) ?? path.endIndex
        guard let end = path[..<special].lastIndex(of: UInt8(ascii: "/")) else { return [] }
        return [UInt8(ascii: "/")] + path[..<end]
    }

    /// The same pattern for the place to which the links in `absoluteFolder` lead.
    package func leading(to folder: SystemPath) -> ExcludePattern {
        guard let absoluteFolder, folder != absoluteFolder else { return self }
        var pattern = self
        pattern.linkedFolder = folder
        let rest = Self.trimmed(source).dropFirst(absoluteFolder.count + (isNegated ? 1 : 0) + 1)
        let fold = ignoresCase ? NameFolding.caseless : NameFolding.composed
        let glob = Glob(fold(forDirectories ? rest.dropLast() : rest), isPath: true)
        let prefix = folder.isEmpty ? [] : folder.dropFirst() + [UInt8(ascii: "/")]
        if let glob { pattern.absolute.append(glob.below(fold(Array(prefix)[...]))) }
        return pattern
    }

    /// Without the reading from the named folder, if it has one from the top of the file system.
    package var onlyAbsolute: ExcludePattern {
        var pattern = self
        if !absolute.isEmpty { pattern.anchored = nil }
        return pattern
    }

    /// Whether it is matched against the last name of a path.
    var isForNames: Bool { name != nil }
    /// A path that it matches is matched by one of these. The first absolute glob is the anchored one.
    var globs: [Glob] { [name, anchored].compactMap(\.self) + absolute.dropFirst(anchored == nil ? 0 : 1) }

    /// - Parameters:
    ///   - path: absolute.
    ///   - start: where the path below the named folder begins in it; nil for the named folder itself and what is above it.
    func matches(_ path: SystemPath, from start: Int?) -> Bool {
        if let name {
            let slash = path.lastIndex(of: UInt8(ascii: "/")) ?? -1
            return name.matches(path[(slash + 1)...])
        }
        if let start, start <= path.count, let anchored, anchored.matches(path[start...]) { return true }
        return absolute.contains { $0.matches(path.dropFirst()) }
    }
}
