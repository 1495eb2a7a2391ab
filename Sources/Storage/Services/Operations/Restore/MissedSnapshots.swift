import QuloudCore

/// Tells which snapshots of a further recovery may have newer files than a recovered machine has restored.
struct MissedSnapshots: Sendable {
    /// What the machine's catalog had, or had forgotten.
    let known: [Snapshot]
    /// The number of the last snapshot before the machine's own.
    let origin: UInt64
    /// When its own began, if some that it has pruned may be back.
    let ownSince: Timestamp?

    func among(_ found: [Snapshot]) -> [Snapshot] {
        let ids = Set(known.map(\.id))
        let bySeries = Dictionary(grouping: known, by: \.series.key)
        return found.filter { !ids.contains($0.id) && isMissed($0, besides: bySeries[$0.series.key] ?? []) }
    }

    private func isMissed(_ snapshot: Snapshot, besides series: [Snapshot]) -> Bool {
        let time = snapshot.createdAt
        // Another version of a snapshot that was rewritten.
        if series.contains(where: { $0.number == snapshot.number && $0.createdAt == time }) { return false }
        if let ownSince, time >= ownSince, series.contains(where: { $0.createdAt > time }) { return false }
        // The shorter branch of a fork has lower numbers, even if it is more recent.
        let recovered = series.filter { $0.number <= origin }
        return snapshot.number > origin || recovered.allSatisfy { $0.createdAt < time }
    }
}
