import QuloudCore

/// An entry of a delegate's list, with what its holders have just said of it: pure.
struct AuditedEntry: Sendable {
    let listed: RepairPage.Entry
    /// Without the holders that lack it, and with those that got it since.
    var entry: RepairPage.Entry
    /// Holders that lack it.
    private(set) var failed: Set<NodeID> = []
    private let states: [NodeID: RepairResponse.CopyState]
    private let lost: Set<NodeID>

    /// - Parameter lost: holders that have been unresponsive for the grace period.
    init(_ listed: RepairPage.Entry, _ states: [NodeID: RepairResponse.CopyState], lost: Set<NodeID>) {
        (self.listed, entry, self.states, self.lost) = (listed, listed, states, lost)
        for (node, state) in states where state == .lost || state == .released { noteLoss(at: node) }
    }

    var sources: [NodeID] { entry.places.filter { states[$0]?.isStored == true } }
    var isReleased: Bool { states.values.contains(.released) }
    /// Copies that count, although their holders did not confirm them.
    var unchecked: Int { entry.places.count { !lost.contains($0) && states[$0]?.isStored != true } }
    var missingCopies: Int { DelegateRule.missingCopies(of: entry, lost: uncounted) }
    var isShort: Bool { missingCopies > 0 || uncounted.isSuperset(of: entry.places) }

    /// An unreadable copy is replaced, but stays listed, so that its lease is renewed in case it comes back.
    private var uncounted: Set<NodeID> { lost.union(states.filter { $0.value == .unreadable }.keys) }

    mutating func noteLoss(at node: NodeID) {
        failed.insert(node)
        entry.holders.removeAll { $0 == node }
        entry.added.removeAll { $0 == node }
    }
}

extension [AuditedEntry] {
    var places: Set<NodeID> { Set(flatMap(\.entry.places)) }
}

extension RepairResponse.CopyState {
    var isStored: Bool { self == .stored || self == .renewed }
}
