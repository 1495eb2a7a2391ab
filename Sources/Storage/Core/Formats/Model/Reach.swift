/// The destinations that are to have some file content: those of a backup set, a snapshot or a chunk.
///
/// A set's reach comes from its `to`. A snapshot carries the reach that its set had, and a chunk's reach is the union
/// over its snapshots. A reach only decides where replicas are added: a replica outside it is still renewed, audited
/// and read. Manifests and the history always go everywhere.
package enum Reach: Hashable, Sendable {
    /// The members, and every own store, also one that is added later.
    case everywhere
    /// Own stores by `OwnStore.id`. The members are the whole network, with strangers.
    case only(stores: Set<NodeID>, members: Bool)

    /// How `to` names the network. No store's name has an `@`.
    package static let membersName = "@members"
    /// The most destinations that a set may name.
    package static let namesMax = 32

    package var includesMembers: Bool {
        guard case .only(_, let members) = self else { return true }
        return members
    }

    package func includes(store: NodeID) -> Bool {
        guard case .only(let stores, _) = self else { return true }
        return stores.contains(store)
    }

    /// - Parameter isStore: false for a peer.
    package func includes(_ node: NodeID, isStore: Bool) -> Bool { isStore ? includes(store: node) : includesMembers }

    package func union(_ other: Reach) -> Reach {
        guard case .only(let stores, let members) = self, case .only(let more, let moreMembers) = other else {
            return .everywhere
        }
        return .only(stores: stores.union(more), members: members || moreMembers)
    }

    /// Whether it has every destination of `other`.
    package func covers(_ other: Reach) -> Bool { union(other) == self }
}

extension Reach {
    /// Users' tags cannot contain `@`.
    private static let tagPrefix = "to@"
    private static let membersTag = tagPrefix + "members"

    package static func isTag(_ tag: String) -> Bool { tag.utf8.starts(with: tagPrefix.utf8) }

    /// The stored form: one tag for each destination, and none for everywhere.
    package var tags: [String] {
        guard case .only(let stores, let members) = self else { return [] }
        let tags = (members ? [Self.membersTag] : []) + stores.sorted().map { Self.tagPrefix + $0.description }
        return tags.isEmpty ? [Self.tagPrefix] : tags
    }

    package init(tags: [String]) {
        let own = tags.filter(Self.isTag)
        let stores = own.compactMap { NodeID(hex: String($0.dropFirst(Self.tagPrefix.count))) }
        self = own.isEmpty ? .everywhere : .only(stores: Set(stores), members: own.contains(Self.membersTag))
    }
}

extension SnapshotNotes {
    /// The tags as they are stored, with the reach among them. Earlier releases can still read such a list.
    package var storedTags: [String] {
        get { tags + reach.tags }
        set { (tags, reach) = (newValue.filter { !Reach.isTag($0) }, Reach(tags: newValue)) }
    }
}

extension [Snapshot] {
    package func going(to store: NodeID) -> [Snapshot] { filter { $0.notes.reach.includes(store: store) } }
}
