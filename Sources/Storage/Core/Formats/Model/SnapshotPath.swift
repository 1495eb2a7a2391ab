/// A path as somebody typed it for a snapshot. Every command that takes one understands it in the same way.
///
/// Paths are those that the files had: absolute, or relative to the working directory, with `.`, `..` and further slashes
/// as usual, and through the links that are there today. A plain relative path that means nothing there is looked for in
/// the snapshot's base. A folder above the base stands for all that is in it, so `/` is everything.
package struct SnapshotPath: Sendable {
    /// As it was typed.
    package let typed: [UInt8]
    /// Absolute paths that may be meant, the likeliest first.
    private let absolute: [SystemPath]
    /// From the snapshot's base; nil where that cannot be meant.
    private let fromBase: SystemPath?

    /// - Parameters:
    ///   - directory: where relative paths start: absolute.
    ///   - resolved: the path free of links, as far as the file system has it now; nil where it cannot tell.
    package init(_ typed: [UInt8], from directory: SystemPath, resolved: SystemPath?) {
        self.typed = typed
        let names = typed.split(separator: UInt8(ascii: "/"))
        let (dot, dots) = ([UInt8(ascii: ".")], [UInt8(ascii: "."), UInt8(ascii: ".")])
        let isAbsolute = typed.first == UInt8(ascii: "/")
        let plain = SystemPath.normalised(isAbsolute ? typed : directory + [UInt8(ascii: "/")] + typed)
        // Only the file system knows what lies above a link.
        let all = names.contains { Array($0) == dots } ? [resolved, plain] : [plain, resolved]
        absolute = all.compactMap { $0 }
        let first = names.first.map { Array($0) }
        fromBase = isAbsolute || first == nil || first == dot || first == dots ? nil : .normalised(typed)
    }

    /// What the path may mean in a snapshot with this base, the likeliest first; the base itself is everything.
    package func readings(in base: SystemPath) -> [TreePath] {
        var readings = absolute.compactMap { path -> TreePath? in
            if base.isAt(orBelow: path) { return .base }
            return path.isAt(orBelow: base) ? TreePath(Array(path.dropFirst(base.count + 1))) : nil
        }
        if let fromBase, let path = TreePath(Array(fromBase.dropFirst())) { readings.append(path) }
        var seen: Set<TreePath> = []
        return readings.filter { seen.insert($0).inserted }
    }
}

extension SystemPath {
    /// Free of `.`, `..` and spare slashes, by the names alone.
    package static func normalised(_ path: [UInt8]) -> SystemPath {
        let dot = UInt8(ascii: ".")
        var names: [ArraySlice<UInt8>] = []
        for name in path.split(separator: UInt8(ascii: "/")) where name != [dot] {
            if name == [dot, dot] { _ = names.popLast() } else { names.append(name) }
        }
        return names.reduce(into: []) { $0 += [UInt8(ascii: "/")] + $1 }
    }

    /// The path of something below this one, which is a snapshot's base.
    package func appending(_ path: TreePath) -> SystemPath {
        path == .base ? self : self + [UInt8(ascii: "/")] + path.bytes
    }

    /// True for `other` itself and for everything in it.
    package func isAt(orBelow other: SystemPath) -> Bool {
        starts(with: other) && (count == other.count || self[other.count] == UInt8(ascii: "/"))
    }
}
