import QuloudCore

/// Where one `Placer` uploads to, and on which terms: the peers together, or one own store.
struct UploadTarget: Sendable {
    /// Nil for the peers.
    let store: KnownStore?
    /// The way to a holder in this process; nil for the network.
    let local: (any HolderChannel)?
    let links: (any DirectLinks)?
    let settings: OwnerSettings
    /// Empty unless the data crosses the internet line.
    var limits: [RateLimit]
    let admits: @Sendable (NodeID) -> Bool

    /// During an export, its disk is the only peer that takes data.
    init(peersOf context: OwnerContext) {
        store = nil
        let disk = context.policy.exportDisk
        local = disk?.channel
        links = context.links
        settings = context.settings
        limits = disk == nil ? [context.settings.up, context.limits.up].compactMap(\.self) : []
        admits = { node in disk.map { $0.node == node } ?? context.destinations[node].kind.isPeer }
    }

    /// Nil if the store takes no data now.
    init?(_ store: KnownStore, of context: OwnerContext) {
        guard let holder = store.writable else { return nil }
        self.store = store
        local = holder.channel
        links = nil
        settings = context.settings.forStore
        limits = store.store.kind.isOnThisMachine ? [] : [settings.up, context.limits.up].compactMap(\.self)
        admits = { $0 == store.id }
    }

    /// Every destination that takes data now.
    static func all(of context: OwnerContext) -> [UploadTarget] {
        let stores = context.stores.writable.compactMap { UploadTarget($0, of: context) }
        return context.settings.isAlone ? stores : stores + [UploadTarget(peersOf: context)]
    }

    var isPeers: Bool { store == nil }
    func isWithin(_ reach: Reach) -> Bool { store.map { reach.includes(store: $0.id) } ?? reach.includesMembers }
    var usesLine: Bool { !limits.isEmpty }
    var countsTowardsQuorum: Bool { isPeers || store?.store.role == .counted }
}

/// What a run uploads, which decides how much a destination has to offer.
enum UploadPurpose: Sendable {
    /// The run is worth nothing unless every chunk is stored somewhere.
    case content
    /// The same, with only small chunks, for which there is always some space.
    case history
    /// Further replicas. Each one helps, even if others fail.
    case repair
}
