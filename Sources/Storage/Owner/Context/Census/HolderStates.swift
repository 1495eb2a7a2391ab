import QuloudCore

/// What the owner last observed of its holders.
package struct HolderStates: Sendable, Equatable {
    /// Holders that missed their last request, speak another protocol, or are assumed to be gone. Their copies protect nothing.
    package var offline: Set<NodeID> = []
    /// Holders with this machine's label.
    package var atThisSite: Set<NodeID> = []
    /// Buckets whose nodes run on this machine. The recovery phrase alone does not open them.
    package var onThisMachine: Set<NodeID> = []
    /// Whether a holder elsewhere could take copies.
    package var hasOffSiteHolder = false
    /// Own stores. They are in the sets above too, but for `onThisMachine`.
    package var stores: [NodeID: Store] = [:]

    package struct Store: Sendable, Equatable {
        let isCounted: Bool
        let isAway: Bool
        /// It is on one of the disks that it is to protect.
        package let sharesDisk: Bool
    }

    package init(_ summary: CatalogSummary, in context: OwnerContext) {
        let (now, retired) = (context.time.now, context.attendance.retired)
        for holder in summary.byNode {
            let id = holder.node.id
            let isOffline =
                holder.silence.missedAt != nil || retired.contains(id) || holder.isIncompatible
                || holder.profile?.store.condition == .unusable
            if isOffline { offline.insert(id) }
            let isRecent = !isOffline && now.since(holder.node.lastSeen) < Self.recent
            if let machine = holder.profile?.store.bucketMachine, machine == context.settings.machine {
                onThisMachine.insert(id)
            }
            if context.settings.isThisSite(holder.node.label) {
                atThisSite.insert(id)
            } else if holder.replicas.counting > 0 || isRecent {
                hasOffSiteHolder = true
            }
        }
        for store in context.stores.all {
            stores[store.id] = Store(
                isCounted: store.store.role == .counted, isAway: store.isAway, sharesDisk: store.record.sharesDisk)
            if !store.isUsable(at: now) { offline.insert(store.id) }
            if !store.isOffSite { atThisSite.insert(store.id) }
        }
    }

    private static let recent: Duration = .seconds(30 * 86_400)
}
