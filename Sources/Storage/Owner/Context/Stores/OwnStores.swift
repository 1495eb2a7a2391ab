import QuloudCore
import QuloudCrypto

/// The running holder of an own store.
package protocol AttachedStore: AnyObject, Sendable {
    var node: KnownNode { get }
    /// Why nothing is written to it; nil if it may be.
    var writeObstacle: String? { get }
    /// Reaches this holder, and no other.
    var fabric: any OwnerFabric { get }
    /// Lets `work` use the space that is kept free, so that a full store can still take a shorter history.
    func usingReserve<Value: Sendable>(_ work: @Sendable () async throws -> Value) async rethrows -> Value
    /// Has the store's key file open with these keys from now on.
    func seal(for keys: OwnerKeys) async throws
}

/// An own store, and what is known of it now.
package struct KnownStore: Sendable {
    package enum Condition: Sendable {
        /// This process does not look at it.
        case unchecked
        case opening
        case attached(any AttachedStore)
        case unplugged
        /// Still there, but left alone until it has been unplugged.
        case ejected
        case failed(Failure)
    }

    package var store: OwnStore
    package var condition = Condition.unchecked
    package var record: StoreRecord
    /// Why the last write failed, until one succeeds.
    package var writeFailure: StoreWriteFailure?
    /// The uptime at which the user asked to eject it.
    package var ejectedAt: Duration?
    /// Of a disk, when it was last looked at.
    package var freeBytes: Int64?
    /// Files of a disk are open, so it cannot be unmounted.
    package var isInUse = false

    package init(_ store: OwnStore, record: StoreRecord) { (self.store, self.record) = (store, record) }

    package var id: NodeID { store.id }

    package var attached: (any AttachedStore)? { if case .attached(let holder) = condition { holder } else { nil } }

    /// The holder, if it takes copies.
    package var writable: (any AttachedStore)? { store.role != nil && attached?.writeObstacle == nil ? attached : nil }

    package var isAway: Bool {
        switch condition {
        case .unplugged, .ejected: true
        case .unchecked, .opening, .attached, .failed: false
        }
    }

    /// Whether its copies can be counted on. Those of a disk that is away can, for as long as that is normal.
    package func isUsable(at now: Timestamp) -> Bool {
        if case .failed = condition { return false }
        return !isAway || now.since(record.currentAt ?? record.addedAt) <= store.awayMax
    }

    package var isOffSite: Bool { store.isOffSite && (store.site.isBucket || isUnplugged) }

    /// Whether an intruder on this machine could not erase it.
    package func survivesBreakIn(at now: Timestamp) -> Bool {
        guard store.site.isBucket else { return !record.sharesDisk && isUnplugged }
        return store.site.lockSeconds > 0 && record.traits.isLockProven && record.lockedUntil ?? now > now
    }

    private var isUnplugged: Bool { if case .unplugged = condition { true } else { false } }

    var isEjected: Bool { if case .ejected = condition { true } else { false } }

    /// "usb is unplugged"
    package var absence: String {
        switch condition {
        case .failed(let failure): "\(store.name): \(failure.message)"
        case .attached(let holder): "\(store.name): \(holder.writeObstacle ?? "it is only read")"
        case .ejected: "\(store.name) was ejected"
        case .unplugged: "\(store.name) is unplugged"
        case .unchecked, .opening: "\(store.name) is not open yet"
        }
    }
}

/// The own stores of an owner. They are no peers: they hear no broadcast, have no vote on the time, and are never given up.
package final class OwnStores: Sendable {
    /// In the order of the configuration.
    package let known = Latest<[KnownStore]>([])
    /// Looks for stores that have come, and returns once those are open.
    package let lookAgain = Latest<@Sendable () async -> Void>({})
    let saving = AsyncLock()

    package init() {}

    package var all: [KnownStore] { known.value }
    package var isEmpty: Bool { all.isEmpty }
    package var ids: Set<NodeID> { Set(all.map(\.id)) }
    package var attached: [KnownStore] { all.filter { $0.attached != nil } }
    package var writable: [KnownStore] { all.filter { $0.writable != nil } }

    package subscript(node: NodeID) -> KnownStore? { all.first { $0.id == node } }

    package func isPeer(_ node: NodeID) -> Bool { self[node] == nil }

    func countsTowardsQuorum(_ node: NodeID) -> Bool { self[node].map { $0.store.role == .counted } ?? true }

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
    package var hasNowhereToStore: Bool { settings.isAlone && stores.writable.isEmpty }

    /// Whether a backup may rely on these chunks. A copy on a disk that is away cannot be passed on to the one that is here,
    /// and its source may have changed in part, so such content is read and stored again.
    func areWithinReach(_ chunks: [CatalogChunk]) async throws(CatalogError) -> Bool {
        guard chunks.allSatisfy(\.isThere) else { return false }
        let away = Set(stores.all.filter { $0.attached == nil }.map(\.id))
        let doubtful = chunks.filter { $0.spareNow < 0 }.map(\.id)
        guard !away.isEmpty, !doubtful.isEmpty else { return true }
        let replicas = try await catalog.replicas(of: doubtful)
        return doubtful.allSatisfy { replicas[$0, default: []].contains { $0.state.counts && !away.contains($0.node) } }
    }

    /// For work that own stores can do by themselves: if the broker is away now, it is not waited for.
    package func makingDoWithStores() async -> OwnerContext {
        await with(client.policyWithStores())
    }

    /// Whether work can go on with own stores after this error.
    package func isOnlyOfNetwork(_ error: any Error) -> Bool {
        client.goesOnWithStores(after: error)
    }
}
