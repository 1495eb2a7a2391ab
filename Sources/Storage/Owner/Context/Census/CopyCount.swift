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

    /// Whole copies in own stores, which the counts above leave out.
    package var stores = InStores()

    package struct InStores: Hashable, Sendable {
        /// The stores that have a sound copy.
        package var sound: Set<NodeID> = []
        package var stored = 0
        package var storedOffSite = 0
        /// Sound, in a store that works or is away no longer than is normal. The other counts are of these.
        package var usable = 0
        package var attached = 0
        package var counted = 0
        package var offSite = 0
        /// Not on a disk that is lost with this machine.
        package var apart = 0

        fileprivate mutating func add(_ node: NodeID, isSuspect: Bool, _ holders: HolderStates) {
            guard let store = holders.stores[node] else { return }
            let isOffSite = !holders.atThisSite.contains(node)
            stored += 1
            if isOffSite { storedOffSite += 1 }
            guard !isSuspect else { return }
            sound.insert(node)
            guard !holders.offline.contains(node) else { return }
            usable += 1
            if !store.isAway { attached += 1 }
            if store.isCounted { counted += 1 }
            if isOffSite { offSite += 1 }
            if !store.sharesDisk { apart += 1 }
        }
    }

    package init() {}

    package var isRestorable: Bool { spare >= 0 }
    /// How many more holders may fail.
    package var spare: Int { Self.spare(online - needed, stores: stores.usable) }
    /// The same once all of them are back.
    package var storedSpare: Int { Self.spare(stored - needed, stores: stores.stored) }
    /// Copies that are online and count towards the quorum.
    var inQuorum: Int { online + (isInPieces ? 0 : stores.counted) }

    /// Too few pieces are worth as little as none.
    private static func spare(_ ofPeers: Int, stores: Int) -> Int { stores == 0 ? ofPeers : stores + max(ofPeers, -1) }

    init(_ layout: ChunkLayout, _ holders: HolderStates) {
        (needed, wanted, isInPieces) = (max(layout.needed, 1), layout.wanted, layout.needed > 0)
        for copy in layout.whole { stores.add(copy.node, isSuspect: copy.isSuspect, holders) }
        for copy in layout.copies {
            if !isInPieces, let only = copy.first, holders.stores[only.node] != nil {
                stores.add(only.node, isSuspect: only.isSuspect, holders)
            } else {
                add(copy.filter { holders.stores[$0.node]?.isCounted ?? true }, holders)
            }
        }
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
    package init(headKeepers all: Set<NodeID>, wanted: Int, _ holders: HolderStates) {
        for node in all { stores.add(node, isSuspect: false, holders) }
        let keepers = all.filter { holders.stores[$0] == nil }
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
