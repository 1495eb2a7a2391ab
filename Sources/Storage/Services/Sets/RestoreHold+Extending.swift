import QuloudCore

extension RestoreHold {
    /// When a recovery takes a newer history, its snapshots are not this machine's backups, and must not end the hold. A
    /// set that has new ones waits again, even if it was restored: its files here are older than those.
    package func extend(from before: [Snapshot], to after: [Snapshot]) throws {
        guard try isUntouched(among: before) else { return }
        let known = Set(before.map(\.id))
        let changed = after.filter { !known.contains($0.id) }.map(\.notes.set).filter { !$0.isEmpty }
        let newest = (before + after).map(\.number).max() ?? 0
        try hold(try heldSets(among: before).union(changed).sorted(), after: newest)
    }
}
