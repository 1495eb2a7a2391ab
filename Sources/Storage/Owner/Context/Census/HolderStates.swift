import QuloudCore

/// What a count of replicas needs to know about their destinations. It is read off the table and the catalog.
package struct HolderStates: Sendable, Equatable {
    /// Destinations whose replicas cannot be restored now, or that are assumed to be gone.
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
        let (now, table) = (context.time.now, context.destinations.table.recalling(summary))
        for holder in summary.byNode {
            let id = holder.node.id
            let isOffline = !table[id].replicasCount(for: .restore)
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
            let record = table[store.id]
            stores[store.id] = Store(
                isCounted: record.replicasCount(for: .repair), isAway: record.state == .away,
                sharesDisk: store.record.sharesDisk)
            if !record.replicasCount(for: .restore, isOverdue: store.isOverdue(at: now)) { offline.insert(store.id) }
            if !store.isOffSite { atThisSite.insert(store.id) }
        }
    }

    private static let recent: Duration = .seconds(30 * 86_400)
}
