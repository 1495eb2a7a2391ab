import QuloudCore
import QuloudOwner

/// A restore's target as the restore would find it, for a preview that walks a snapshot in order.
struct TargetView {
    private let tree: any SourceTree
    private let target: SystemPath
    /// The last saved folder that is no folder in the target. A restore follows no link, so it finds nothing below.
    private var missing: TreePath?

    /// - Parameter target: free of links.
    init(_ target: SystemPath, in tree: any SourceTree) { (self.target, self.tree) = (target, tree) }

    /// What has the entry's name now.
    mutating func look(for entry: SnapshotEntry) async -> SourceEntry? {
        guard missingFolder(above: entry.path) == nil else { return nil }
        let found = try? await tree.entry(at: target.appending(entry.path))
        if entry.kind == .directory, found?.kind != .directory { missing = entry.path }
        return found
    }

    /// The topmost folder that the restore would have to make for this path.
    func missingFolder(above path: TreePath) -> TreePath? {
        missing.flatMap { $0 != path && $0.contains(path) ? $0 : nil }
    }
}
