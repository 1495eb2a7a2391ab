import QuloudCore

/// A place that can have a whole copy of a snapshot: one own store, or the members together.
package enum CopyPlace: Hashable, Sendable {
    case store(NodeID)
    case members

    /// The network counts as a place once the node uses it. A store that is only read does not.
    package static func all(in context: OwnerContext) -> [CopyPlace] {
        context.stores.all.filter { $0.store.role != nil }.map { .store($0.id) }
            + (context.settings.isAlone ? [] : [.members])
    }

    package func isWithin(_ reach: Reach) -> Bool {
        guard case .store(let id) = self else { return reach.includesMembers }
        return reach.includes(store: id)
    }

    func has(_ node: NodeID, _ holders: HolderStates) -> Bool {
        self == .members ? holders.stores[node] == nil : self == .store(node)
    }

    /// Whether it alone can supply a chunk. Of the members, those count that the census took to be online.
    func supplies(_ count: CopyCount) -> Bool {
        guard case .store(let id) = self else { return count.online >= count.needed }
        return count.stores.sound.contains(id)
    }

    /// The bytes of a census that it cannot supply.
    func lacking(in census: CopyCensus) -> Int64 { census.filter { !supplies($0.key) }.values.reduce(0, +) }
}

extension HolderStates {
    /// For asking what is stored, whoever answers at the moment.
    var allOnline: HolderStates {
        var all = self
        all.offline = []
        return all
    }
}

extension SnapshotCensus {
    /// Content and manifest together.
    var whole: CopyCensus { content.merging(manifest, uniquingKeysWith: +) }
}
