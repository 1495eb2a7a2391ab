import QuloudCore

/// What of a snapshot is shared, and where others see it: folders above are nobody's business. Pure.
struct ShareSelection: Sendable {
    /// With all that is in them.
    let paths: [TreePath]
    /// The folder that all of them lie in, which is left out.
    let top: TreePath

    /// - Parameter paths: not empty.
    init(_ paths: [TreePath]) {
        // What lies in another one is there already.
        let outer = Set(paths).sorted().reduce(into: [TreePath]()) { outer, path in
            if outer.last?.contains(path) != true { outer.append(path) }
        }
        self.paths = outer
        var top = outer.first?.parent ?? .base
        while !outer.allSatisfy({ top.contains($0.parent) }) { top = top.parent }
        self.top = top
    }

    /// What was selected, as others see it.
    var roots: [TreePath] { paths.contains(.base) ? [.base] : paths.compactMap(shown) }

    func contains(_ path: TreePath) -> Bool { neighbours(of: path).before?.contains(path) ?? false }

    /// In walk order, only the last path up to this one can contain it, and only the next can be the first inside it.
    private func neighbours(of path: TreePath) -> (before: TreePath?, after: TreePath?) {
        var (low, high) = (0, paths.count)
        while low < high {
            let middle = (low + high) / 2
            if path < paths[middle] { high = middle } else { low = middle + 1 }
        }
        return (low > 0 ? paths[low - 1] : nil, low < paths.count ? paths[low] : nil)
    }

    /// Folders on the way are shown, too, as what they are and not with what else is in them.
    func shows(_ record: ManifestRecord) -> Bool {
        guard let path = record.path else { return false }
        if contains(path) { return true }
        guard case .directory = record, path != top, top.contains(path) else { return false }
        return neighbours(of: path).after.map(path.contains) ?? false
    }

    /// `nil` for what lies elsewhere.
    func shown(_ path: TreePath) -> TreePath? {
        guard top.contains(path), path != top else { return nil }
        return top == .base ? path : TreePath(Array(path.bytes.dropFirst(top.bytes.count + 1)))
    }
}

/// Which bytes of a chunk are shared: the key of a chunk opens all of it. Pure.
struct ChunkCoverage: Sendable {
    /// Sorted, and apart from each other.
    private var ranges: [Range<Int>] = []

    mutating func add(_ range: Range<Int>) {
        var joined = range
        let first = ranges.firstIndex { $0.upperBound >= range.lowerBound } ?? ranges.count
        var end = first
        while end < ranges.count, ranges[end].lowerBound <= joined.upperBound {
            joined = min(joined.lowerBound, ranges[end].lowerBound)..<max(joined.upperBound, ranges[end].upperBound)
            end += 1
        }
        ranges.replaceSubrange(first..<end, with: [joined])
    }

    func isWhole(_ size: Int) -> Bool { ranges == [0..<size] }
}
