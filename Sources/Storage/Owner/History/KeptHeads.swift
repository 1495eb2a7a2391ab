import QuloudCore

/// Who keeps a catalog head that includes some change. A head counts only if it is at hand, so that the replicas of its
/// snapshot list can be counted too.
package struct KeptHeads: Sendable, Equatable {
    /// With the own stores that count towards the quorum.
    package let holders: Set<NodeID>
    package let stores: Set<NodeID>
    /// The heads that they keep, oldest first.
    package let heads: [HeadRecord]

    /// - Parameters:
    ///   - holders: the number of the head that each keeps; likewise `stores`.
    ///   - first: the head that made the change.
    ///   - recent: other heads of the same history.
    package init(
        holders: [NodeID: UInt64], stores: [NodeID: UInt64], first: HeadRecord, recent: [HeadRecord],
        newest: HeadRecord
    ) {
        let wanted = (recent + [first, newest]).filter {
            first.sequence <= $0.sequence && $0.sequence <= newest.sequence
        }
        let known = Dictionary(wanted.map { ($0.sequence, $0) }) { $1 }
        self.holders = Set(holders.filter { known[$0.value] != nil }.keys)
        self.stores = Set(stores.filter { known[$0.value] != nil }.keys)
        heads = Set(holders.values).union(stores.values).sorted().compactMap { known[$0] }
    }

    private init() { (holders, stores, heads) = ([], [], []) }
}

extension KeptHeads {
    /// - Parameter first: the head that made the change; by default the newest.
    init(_ context: OwnerContext, since first: HeadRecord?) async throws(CatalogError) {
        let holders = try await context.catalog.countingHeads()
        let stores = try await context.headsAtStores()
        // Read last, so that no holder is ahead of it.
        guard let newest = try await context.catalog.head() else {
            self.init()
            return
        }
        self.init(
            holders: holders, stores: stores, first: first ?? newest, recent: context.recentHeads.all, newest: newest)
    }
}
