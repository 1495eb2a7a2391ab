import QuloudCore

/// Files that were read although their size and times are unchanged, and that gave other segments than before.
struct RereadFiles: Sendable {
    private var changed: [TreePath] = []
    /// Chunked differently, by another setting or because of a change, each with its first segment that differs.
    private var rechunked: [(path: TreePath, segment: Segment)] = []

    private static let countMax = 1000

    /// False if there is none.
    mutating func notesDifference(between former: [Segment], and segments: [Segment], of path: TreePath) -> Bool {
        guard let (old, new) = zip(former, segments).first(where: { $0.range != $1.range || $0.digest != $1.digest })
        else { return false }
        if old.range == new.range {
            if changed.count < Self.countMax { changed.append(path) }
        } else if rechunked.count < Self.countMax {
            rechunked.append((path, old))
        }
        return true
    }

    /// Those whose content differs.
    func damaged(in tree: any SourceTree) async -> [TreePath] {
        var found = changed
        for (path, segment) in rechunked {
            guard let file = try? await tree.open(SystemPath().appending(path)) else { continue }
            if !(await ContentComparison(file).has(segment)) { found.append(path) }
        }
        return found
    }
}
