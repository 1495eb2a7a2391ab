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
            state.wait(for: snapshot.series, among: after)
            if needed.contains(snapshot.id) { state.outdated.insert(snapshot.series.key) }
        }
        state.snapshot = (before + after).map(\.number).max() ?? 0
        try file.write(state)
    }

    /// The same for a further recovery, which may come after this machine has backed up its older files.
    /// - Parameters:
    ///   - known: the snapshots that the former catalog had, or had forgotten.
    ///   - withForgotten: the recovery has brought back forgotten snapshots, which may be this machine's own.
    ///   - recoveredAt: when this machine began to back up.
    /// - Returns: the snapshots that wait for a restore now.
    package func holdForMissed(
        among all: [Snapshot], known: [Snapshot], withForgotten: Bool, recoveredAt: Timestamp?
    ) throws -> [NewerSnapshot] {
        // Without the file, no recovery has supplied this machine's files. Status names a damaged one.
        guard var state = try? file.read() else { return [] }
        let origin = state.origin ?? state.snapshot
        let rule = MissedSnapshots(known: known, origin: origin, ownSince: withForgotten ? recoveredAt : nil)
        var missed = Self.newest(among: rule.among(all))
        guard !missed.isEmpty else { return [] }
        // This machine has restored nothing of a series that was forgotten whole, and may have no such set.
        if withForgotten { missed.removeAll { found in !known.contains { $0.series == found.series } } }
        // The new number would otherwise undo the release of the sets that this machine has backed up.
        let held = try heldSets(among: known)
        state.sets = state.sets.filter { held.contains($0.key) }
        for snapshot in missed {
            state.wait(for: snapshot.series, among: all)
            state.outdated.insert(snapshot.series.key)
            state.arrived.insert(snapshot.id.description)
            if withForgotten { state.revived.insert(snapshot.id.description) }
        }
        if known.contains(where: { $0.number > origin }) { state.origin = origin }
        state.snapshot = all.map(\.number).max() ?? 0
        try file.write(state)
        return try missed.map(newer)
    }

    /// What the owner is told of a snapshot that waits.
    func newer(_ snapshot: Snapshot) throws -> NewerSnapshot {
        var newer = NewerSnapshot(snapshot)
        if try file.read()?.revived.contains(newer.snapshot) == true { newer.isRevived = true }
        return newer
    }

    /// The snapshot that each outdated set or folder waits for, the oldest first.
    package func unrestored(among snapshots: [Snapshot]) throws -> [Snapshot] {
        guard let state = try file.read(), !state.outdated.isEmpty else { return [] }
        let newest = Self.newest(among: snapshots).filter {
            state.outdated.contains($0.series.key) && $0.number <= state.snapshot
        }
        let arrived = snapshots.filter { state.arrived.contains($0.id.description) }
        return newest.map { own in arrived.last { $0.series == own.series } ?? own }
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
        let outdated = try unrestored.map { snapshot in
            let newer = try newer(snapshot)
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

extension RestoreHold.State {
    /// Whatever the series waited for before no longer counts.
    fileprivate mutating func wait(for series: Series, among snapshots: [Snapshot]) {
        sets.updateValue(nil, forKey: series.key)
        arrived.subtract(snapshots.filter { $0.series == series }.map(\.id.description))
    }
}
