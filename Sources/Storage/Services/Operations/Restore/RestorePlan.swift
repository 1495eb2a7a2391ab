import QuloudCore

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
        let own = newest.complete.filter { $0.notes.importMark == nil }.flatMap(\.roots)
        return newest.reversed().compactMap { snapshot in
            // An archive of folders that Quloud backs up today would bring back files that were deleted years ago.
            let isArchive =
                snapshot.notes.importMark != nil
                && snapshot.roots.allSatisfy { root in own.contains { $0.contains(root) } }
            guard !isArchive else { return nil }
            let fresh = snapshot.roots.filter { !covered.contains(snapshot.base.appending($0)) }
            // Neither a list of paths nor a partial snapshot has all that is in its roots.
            if snapshot.notes.pathListMark == nil, !snapshot.notes.isPartial {
                covered.formUnion(fresh.map(snapshot.base.appending))
            }
            if !snapshot.notes.set.isEmpty || fresh.count == snapshot.roots.count {
                return Step(snapshot: snapshot, paths: [])
            }
            return fresh.isEmpty ? nil : Step(snapshot: snapshot, paths: fresh)
        }
    }

    /// The newest snapshots of their series that are no step, because newer backups have all their folders.
    static func replaced(in snapshots: [Snapshot], by steps: [Step]) -> [Snapshot] {
        let taken = Set(steps.map(\.snapshot.id))
        return snapshots.bestOfEachSeries.ofFiles.newestOfEach.filter { !taken.contains($0.id) }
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
