import QuloudCore
import QuloudCrypto

/// The running holder of an own store.
package protocol AttachedStore: AnyObject, Sendable {
    var node: KnownNode { get }
    /// Why nothing is written to it; nil if it may be.
    var writeObstacle: String? { get }
    /// Reaches this holder, and no other.
    var channel: any HolderChannel { get }
    /// Lets `work` use the space that is kept free, so that a full store can still take a shorter history.
    func usingReserve<Value: Sendable>(_ work: @Sendable () async throws -> Value) async rethrows -> Value
    /// Has the store's key file open with these keys from now on.
    func seal(for keys: OwnerKeys) async throws
}

/// An own store, and what is known of it now.
package struct KnownStore: Sendable {
    package var store: OwnStore
    /// Its holder, while it is open.
    package var attached: (any AttachedStore)?
    package var record: StoreRecord
    /// The uptime at which the user asked to eject it.
    package var ejectedAt: Duration?
    /// nil unless it is a disk that is plugged in, and not mounted in its place.
    package var whereabouts: DiskWhereabouts?
    /// Of a disk, when it was last looked at.
    package var freeBytes: Int64?
    /// Files of a disk are open, so it cannot be unmounted.
    package var isInUse = false
    /// The number of its newest catalog head, when this process last read that; 0 if it found none.
    package var foundHead: UInt64 = 0
    let destinations: SharedDestinationTable

    package var id: NodeID { store.id }

    /// Its record in the table of destinations, as it is now.
    package var status: DestinationRecord { destinations[id] }

    /// The holder, if it takes copies.
    package var writable: (any AttachedStore)? { attached?.writeObstacle == nil && status.mayWrite ? attached : nil }

    package var isAway: Bool { status.state == .away }

    /// It is not open, and nothing has been found wrong with it yet.
    package var isBeingOpened: Bool {
        attached == nil && [.unchecked, .opening, .busy].contains(status.reachability.value)
    }

    /// Whether it has gone without catching up for longer than is normal.
    package func isOverdue(at now: Timestamp) -> Bool { now > dueAt(now) }

    /// By when it has to have caught up again. If it is not known when it last did, that time has passed.
    package func dueAt(_ now: Timestamp) -> Timestamp {
        let current = record.currentAt ?? record.unneededAt ?? record.addedAt
        return current.ifPast(at: now) == nil
            ? now.advanced(by: .zero - Limits.clockSkew) : current.advanced(by: store.awayMax)
    }

    package var isOffSite: Bool { store.isOffSite && (!store.kind.isOnThisMachine || isUnplugged) }

    /// Whether an intruder on this machine could not erase it.
    package func survivesBreakIn(at now: Timestamp) -> Bool {
        if store.kind.isOnThisMachine { return !record.sharesDisk && isUnplugged }
        return store.site.lockSeconds > 0 && record.traits.isLockProven && record.lockedUntil ?? now > now
    }

    private var isUnplugged: Bool { status.reachability.value == .absent }

    var isEjected: Bool { status.reachability.value == .ejected }

    /// "usb is unplugged"
    package var absence: String {
        let status = status
        if !status.mayRead, let cause = status.cause { return "\(store.name): \(cause.message)" }
        if let attached { return "\(store.name): \(attached.writeObstacle ?? "it is only read")" }
        if let cause = status.cause { return "\(store.name): \(cause.message)" }
        if case .moved(let folder) = whereabouts { return "\(store.name) has moved to \(folder)" }
        if whereabouts == .unmounted { return "\(store.name) is plugged in, but not mounted" }
        if isEjected { return "\(store.name) was ejected" }
        return "\(store.name) \(isUnplugged ? "is unplugged" : "is not open yet")"
    }
}

/// The own stores of an owner. They are no peers: they hear no broadcast, have no vote on the time, and are never given up.
package final class OwnStores: Sendable {
    /// In the order of the configuration.
    package let known = Latest<[KnownStore]>([])
    /// Looks for stores that have come, and returns once those are open.
    package let lookAgain = Latest<@Sendable () async -> Void>({})
    /// For work that would fail without certain stores: waits while one of them is being opened, however slowly.
    /// `lookAgain` does not, if the node has any other destination.
    package let awaitOpening = Latest<@Sendable (_ isNeeded: @Sendable (NodeID) -> Bool) async throws -> Void>({ _ in })
    /// Spot-checks the open disks, and returns once those that have lost something are compared with the catalog.
    package let checkDisks = Latest<@Sendable () async -> Void>({})
    /// Notes which of the open disks also have the files of a new snapshot.
    package let examineSources = Latest<@Sendable (Snapshot) async throws -> Void>({ _ in })
    /// Unmounts a closed disk, if `stores add` has mounted it.
    package let unmount = Latest<@Sendable (StoreSite) async throws -> Void>({ _ in })
    let saving = AsyncLock()
    private let destinations: SharedDestinationTable

    init(_ destinations: SharedDestinationTable) { self.destinations = destinations }

    /// - Parameter records: what the catalog has saved, by the stores' ids.
    package func configure(_ stores: [OwnStore], records: [String: StoreRecord], now: Timestamp) {
        for id in ids.subtracting(stores.map(\.id)) { destinations.update { $0.forget(id) } }
        for store in stores {
            destinations.apply(.configured(store.kind, role: store.role), to: store.id)
        }
        known.update { all in
            all = stores.map { store in
                let record = records[store.id.description] ?? StoreRecord(addedAt: now)
                var known =
                    all.first { $0.id == store.id }
                    ?? KnownStore(store: store, record: record, destinations: destinations)
                known.store = store
                return known
            }
        }
    }

    package var all: [KnownStore] { known.value }
    package var isEmpty: Bool { all.isEmpty }
    package var ids: Set<NodeID> { Set(all.map(\.id)) }
    package var attached: [KnownStore] { all.filter { $0.attached != nil } }
    package var writable: [KnownStore] { all.filter { $0.writable != nil } }

    package subscript(node: NodeID) -> KnownStore? { all.first { $0.id == node } }

    package func change(_ node: NodeID, _ edit: (inout KnownStore) -> Void) {
        known.update { all in
            if let index = all.firstIndex(where: { $0.id == node }) { edit(&all[index]) }
        }
    }
}

extension OwnerContext {
    /// Changes the record of a store, and saves it.
    package func note(about store: NodeID, _ edit: @Sendable (inout StoreRecord) -> Void = { _ in }) async throws {
        stores.change(store) { edit(&$0.record) }
        try await stores.saving.lock()
        defer { stores.saving.unlock() }
        if let record = stores[store]?.record { try await keep(record, of: store.description) }
    }

    /// The number of the head that each store in use keeps.
    func headsAtStores() async throws(CatalogError) -> [NodeID: UInt64] {
        guard !stores.isEmpty else { return [:] }
        return try await catalog.acknowledgedHeads().filter { stores[$0.key]?.store.role != nil }
    }

    package func storesWithNewestHead() async throws(CatalogError) -> Set<NodeID> {
        let kept = try await headsAtStores()
        guard !kept.isEmpty else { return [] }
        let newest = try await catalog.head()?.sequence
        return Set(kept.filter { $0.value == newest }.keys)
    }

    /// A node without a network has to wait for one of its stores.
    package var hasNowhereToStore: Bool { hasNowhereToStore(.everywhere) }

    /// So has a set that does not go to the members, for one of its own.
    package func hasNowhereToStore(_ reach: Reach) -> Bool {
        (settings.isAlone || !reach.includesMembers) && !stores.writable.contains { reach.includes(store: $0.id) }
    }

    /// Whether a backup may rely on these chunks. A copy on a disk that is away cannot be passed on to the one that is here,
    /// and its source may have changed in part, so such content is read and stored again.
    func areWithinReach(_ chunks: [CatalogChunk]) async throws(CatalogError) -> Bool {
        guard chunks.allSatisfy(\.isThere) else { return false }
        let away = stores.all.filter { $0.attached == nil || !$0.status.replicasCount(for: .deduplication) }
        guard !away.isEmpty else { return true }
        // The catalog may count the replicas of these stores among the live ones.
        let counted = away.count { $0.store.role == .counted }
        let doubtful = chunks.filter { $0.spareNow < ($0.pieces == nil ? counted : 0) }.map(\.id)
        guard !doubtful.isEmpty else { return true }
        let absent = Set(away.map(\.id))
        let replicas = try await catalog.replicas(of: doubtful)
        return doubtful.allSatisfy {
            replicas[$0, default: []].contains { $0.state.counts && !absent.contains($0.node) }
        }
    }
}
