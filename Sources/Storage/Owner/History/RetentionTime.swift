import QuloudCore

/// The time by which snapshots grow old: pure.
///
/// Whoever sets a machine's clock must not be able to age snapshots out. Set back, it would date new ones so that a rule lets them go at once: so the time
/// is never before the one that most witnesses signed last. Set forward, it would let snapshots count that claim to be of years to come, in the place of true
/// ones: so it is that of most other nodes where this machine's own is off (`FabricClock`).
package enum RetentionTime {
    /// The later of the owner's time and that of most witnesses. The owner's own is one among theirs: no single one can move it.
    package static func later(own: Timestamp, witnessed: [Timestamp]) -> Timestamp {
        let all = (witnessed + [own]).sorted()
        return max(own, all[(all.count - 1) / 2])
    }
}

extension OwnerContext {
    /// What new snapshots are dated with, and rules judge old ones by. The words of those count that proved to hold chunks of this owner: other ids
    /// cost nothing.
    package func retentionTime() async throws(CatalogError) -> Timestamp {
        let proved = Set(try await catalog.summary().byNode.filter { $0.replicas.valid > 0 }.map(\.node.id))
        let words = try await catalog.witnessWords().filter { proved.contains($0.witness) }
        return RetentionTime.later(own: clock.now, witnessed: words.map(\.at))
    }
}
