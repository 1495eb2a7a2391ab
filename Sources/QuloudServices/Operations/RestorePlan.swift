import QuloudCore

/// Which snapshots together hold the newest state of everything that was backed up.
enum RestorePlan {
    struct Step: Sendable {
        let snapshot: Snapshot
        /// Empty: all of it.
        let paths: [TreePath]
    }

    /// The newest snapshot of each set, and of each folder that was backed up outside a set; the newest first. A folder
    /// inside another one keeps its own step, because the outer backup may have excluded it.
    static func everything(in snapshots: [Snapshot]) -> [Step] {
        var covered: Set<SystemPath> = []
        return snapshots.newestOfEach.reversed().compactMap { snapshot in
            let fresh = snapshot.roots.filter { covered.insert(snapshot.base.appending($0)).inserted }
            if !snapshot.notes.set.isEmpty || fresh.count == snapshot.roots.count {
                return Step(snapshot: snapshot, paths: [])
            }
            return fresh.isEmpty ? nil : Step(snapshot: snapshot, paths: fresh)
        }
    }

    /// The sets and folders that a restore of one snapshot does not bring back.
    static func leftOut(by snapshot: Snapshot, of snapshots: [Snapshot]) -> [String] {
        everything(in: snapshots).filter { $0.snapshot.id != snapshot.id }.flatMap(names).sorted()
    }

    /// The name of the set, or else the folders.
    static func names(of step: Step) -> [String] {
        guard step.snapshot.notes.set.isEmpty else { return [step.snapshot.notes.set] }
        return (step.paths.isEmpty ? step.snapshot.roots : step.paths).map {
            PathText.text(step.snapshot.base.appending($0))
        }
    }
}
