import QuloudCore

/// How many copies of one chunk exist, and where. For an erasure-coded chunk, each distinct piece is one copy.
package struct CopyCount: Hashable, Sendable {
    /// Copies that a restore needs.
    package var needed = 1
    /// Copies that the catalog wants.
    package var wanted = 1
    package var isInPieces = false
    /// Acknowledged, and not known to be lost.
    package var stored = 0
    /// Stored on a holder that answers and has not failed to prove it.
    package var online = 0
    package var storedOffSite = 0
    package var onlineOffSite = 0
    /// Of the copies that are online, those that only this machine can open; of those, the ones off site.
    package var boundToMachine = 0
    package var boundOffSite = 0

    package init() {}

    package var isRestorable: Bool { online >= needed }

    init(_ layout: ChunkLayout, _ holders: HolderStates) {
        (needed, wanted, isInPieces) = (max(layout.needed, 1), layout.wanted, layout.needed > 0)
        for copy in layout.copies { add(copy, holders) }
    }

    /// Counts one copy that any of `stored` can supply.
    private mutating func add(_ stored: [ChunkLayout.Copy], _ holders: HolderStates) {
        let online = stored.filter { !$0.isSuspect && !holders.offline.contains($0.node) }
        self.stored += min(stored.count, 1)
        self.online += min(online.count, 1)
        if stored.contains(where: { !holders.atThisSite.contains($0.node) }) { storedOffSite += 1 }
        if online.contains(where: { !holders.atThisSite.contains($0.node) }) { onlineOffSite += 1 }
        guard !online.isEmpty, online.allSatisfy({ holders.onThisMachine.contains($0.node) }) else { return }
        boundToMachine += 1
        if online.contains(where: { !holders.atThisSite.contains($0.node) }) { boundOffSite += 1 }
    }

    /// The copies of the catalog head.
    package init(headKeepers keepers: Set<NodeID>, wanted: Int, _ holders: HolderStates) {
        let online = keepers.subtracting(holders.offline)
        (self.wanted, stored, self.online) = (wanted, keepers.count, online.count)
        storedOffSite = keepers.subtracting(holders.atThisSite).count
        onlineOffSite = online.subtracting(holders.atThisSite).count
        boundToMachine = online.intersection(holders.onThisMachine).count
        boundOffSite = online.intersection(holders.onThisMachine).subtracting(holders.atThisSite).count
    }
}

/// Stored bytes by the copy count of their chunks. Its size does not grow with the number of chunks.
package typealias CopyCensus = [CopyCount: Int64]

extension CopyCensus {
    package mutating func add(_ other: CopyCensus) { merge(other, uniquingKeysWith: +) }
}
