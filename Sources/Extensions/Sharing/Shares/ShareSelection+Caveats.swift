import QuloudCore
import QuloudServices

extension ShareSelection {
    /// What a share's reader is told of the snapshot's faults. It names no path outside the share.
    func annex(for caveats: SnapshotCaveats, of snapshot: Snapshot) -> ManifestAnnex {
        var annex = ManifestAnnex()
        func add(_ absolute: RawText, _ reason: String) {
            guard let path = TreePath(Array(absolute.bytes.dropFirst(snapshot.base.count + 1))) else { return }
            // A fault of a folder above concerns all that is shared of it.
            for place in contains(path) ? [path] : paths.filter(path.contains) {
                annex.add(ManifestAnnex.Problem(path: shown(place) ?? .base, reason: reason))
            }
        }
        for folder in caveats.shrunk { add(folder.path, (folder.cause ?? .lost).caveat(path: "this path")) }
        for entry in caveats.unsaved { add(entry.path, entry.reason) }
        return annex
    }
}
