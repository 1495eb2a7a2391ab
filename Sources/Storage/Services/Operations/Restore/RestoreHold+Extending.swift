import QuloudCore
import QuloudRuntime

/// What a source changes that brings a newer history, when files may have been restored from an older one.
extension RestoreHold {
    /// The new snapshots are not this machine's backups, and must not end the hold. A set that has some waits again,
    /// even if it was restored: a backup would make its older files the latest, and retention would forget the newer.
    package func extend(from before: [Snapshot], to after: [Snapshot]) throws {
        guard try isUntouched(among: before), var state = try file.read() else { return }
        let known = Set(before.map(\.id))
        let arrived = Self.newest(among: after).filter { !known.contains($0.id) }
        // A snapshot whose folders are all in newer ones has nothing to restore.
        let needed = Set(RestorePlan.everything(in: after).map(\.snapshot.id))
        for snapshot in arrived where needed.contains(snapshot.id) || !snapshot.notes.set.isEmpty {
            state.sets.updateValue(nil, forKey: snapshot.series.key)
            if needed.contains(snapshot.id) { state.outdated.insert(snapshot.series.key) }
        }
        state.snapshot = (before + after).map(\.number).max() ?? 0
        try file.write(state)
    }

    /// The newest snapshot of each outdated set or folder, the oldest first.
    package func unrestored(among snapshots: [Snapshot]) throws -> [Snapshot] {
        guard let state = try file.read(), !state.outdated.isEmpty else { return [] }
        return Self.newest(among: snapshots).filter {
            state.outdated.contains($0.series.key) && $0.number <= state.snapshot
        }
    }

    /// The owner keeps the files as they are. A schedule still waits for the first backup by hand.
    func accept(_ series: Series) throws {
        guard var state = try file.read(), state.outdated.remove(series.key) != nil else { return }
        try file.write(state)
    }

    /// What must be restored, or accepted, before the next backup of a series.
    package func gaps(scheduled: [String], among snapshots: [Snapshot]) throws -> [RecoveryGap] {
        let (held, remainders) = (try heldSets(among: snapshots), try remainders())
        let unrestored = try unrestored(among: snapshots)
        let outdated = unrestored.map { snapshot in
            let newer = NewerSnapshot(snapshot)
            var gap = RecoveryGap(.awaitingRestore, name: newer.backup)
            gap.remainder = remainders[snapshot.series.key] ?? nil
            gap.newer = newer
            return gap
        }
        let waiting = scheduled.filter(held.subtracting(unrestored.map(\.series.key)).contains)
        return outdated + waiting.map { RecoveryGap(.awaitingRestore, name: $0, remainder: remainders[$0] ?? nil) }
    }

    private static func newest(among snapshots: [Snapshot]) -> [Snapshot] {
        snapshots.complete.filter { !$0.isOfProgram && $0.notes.importMark == nil }.newestOfEach
    }
}
