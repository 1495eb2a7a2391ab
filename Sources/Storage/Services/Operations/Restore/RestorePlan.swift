import QuloudCore
import QuloudOwner

/// Which snapshots together hold the newest state of everything that was backed up.
enum RestorePlan {
    struct Step: Sendable {
        let snapshot: Snapshot
        /// Empty: all of it.
        let paths: [TreePath]

        var roots: [TreePath] { paths.isEmpty ? snapshot.roots : paths }
    }

    /// The newest snapshot of each set, and of each folder that was backed up outside a set; the newest first. A folder
    /// inside another one keeps its own step, because the outer backup may have excluded it.
    static func everything(in snapshots: [Snapshot]) -> [Step] {
        var covered: Set<SystemPath> = []
        let newest = snapshots.bestOfEachSeries.ofFiles.newestOfEach
        let own = newest.filter { $0.notes.importMark == nil }.flatMap(\.roots)
        return newest.reversed().compactMap { snapshot in
            // An archive of folders that Quloud backs up today would bring back files that were deleted years ago.
            let isArchive =
                snapshot.notes.importMark != nil
                && snapshot.roots.allSatisfy { root in own.contains { $0.contains(root) } }
            guard !isArchive else { return nil }
            let fresh = snapshot.roots.filter { !covered.contains(snapshot.base.appending($0)) }
            // The roots of a list of paths are only the folders above them.
            if snapshot.notes.pathListMark == nil { covered.formUnion(fresh.map(snapshot.base.appending)) }
            if !snapshot.notes.set.isEmpty || fresh.count == snapshot.roots.count {
                return Step(snapshot: snapshot, paths: [])
            }
            return fresh.isEmpty ? nil : Step(snapshot: snapshot, paths: fresh)
        }
    }

    /// What newer steps restore. A file that they lack still comes from the older one: they may have excluded it.
    static func superseded(in step: Step, by newer: [Step], _ browser: SnapshotBrowser) -> Restore.Superseded? {
        let overlapping = newer.filter { other in
            other.snapshot.base == step.snapshot.base
                && other.roots.contains { root in step.roots.contains { $0.contains(root) || root.contains($0) } }
        }
        guard !overlapping.isEmpty else { return nil }
        return { path in
            for other in overlapping where other.roots.contains(where: { $0.contains(path) }) {
                if (try? await browser.entry(at: path, in: other.snapshot)) != nil { return true }
            }
            return false
        }
    }

    /// The sets and folders that a restore of one snapshot does not bring back.
    static func leftOut(by snapshot: Snapshot, of snapshots: [Snapshot]) -> [String] {
        let steps = everything(in: snapshots)
        return steps.filter { $0.snapshot.id != snapshot.id }.flatMap { names(of: $0, among: steps) }.sorted()
    }

    /// The name of the set, or else the folders.
    static func names(of step: Step, among steps: [Step]) -> [String] {
        let notes = step.snapshot.notes
        guard notes.set.isEmpty, notes.pathListMark == nil else {
            return [step.snapshot.seriesName(among: steps.map(\.snapshot))]
        }
        return step.roots.map { PathText.text(step.snapshot.base.appending($0)) }
    }
}
