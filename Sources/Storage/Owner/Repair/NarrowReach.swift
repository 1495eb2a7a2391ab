import QuloudCore

/// Stops filling the destinations that a set has dropped with its earlier snapshots.
///
/// Such a destination keeps each snapshot that it was given whole, until retention forgets it. It is no longer owed the
/// others, or a friend who joins later would get the history of a set that goes only to a disk.
package struct NarrowReach: Sendable {
    private let context: OwnerContext

    package init(_ context: OwnerContext) { self.context = context }

    /// The narrower reaches of those snapshots that get one. Each includes `wanted`.
    package func plan(_ snapshots: [Snapshot], keeping wanted: Reach) async throws -> [SnapshotID: Reach] {
        let reader = ManifestReader(context)
        var placesOfParts: [[ChunkRef]: Places] = [:]
        var narrowed: [SnapshotID: Reach] = [:]
        for snapshot in snapshots {
            var places = places(in: snapshot.notes.reach)
            for part in try await reader.root(of: snapshot).parts {
                try Task.checkCancellation()
                if placesOfParts[part] == nil {
                    placesOfParts[part] = try await self.places(having: reader.chunks(in: part))
                }
                places.keep(placesOfParts[part] ?? Places())
            }
            let reach = wanted.union(.only(stores: places.stores, members: places.hasMembers))
            if !reach.covers(snapshot.notes.reach) { narrowed[snapshot.id] = reach }
        }
        return narrowed
    }

    /// Gives the chunks the reach that follows from a plan, and releases nothing.
    /// - Parameter running: by series, the reaches of the backups that are between two slices.
    package func apply(_ plan: [SnapshotID: Reach], besides running: [String: Reach]) async throws {
        try await SettleReach(context).narrow(by: plan, besides: running)
    }

    struct Places {
        var stores: Set<NodeID> = []
        var hasMembers = false

        mutating func keep(_ other: Places) {
            stores.formIntersection(other.stores)
            hasMembers = hasMembers && other.hasMembers
        }
    }

    private func places(in reach: Reach) -> Places {
        Places(stores: context.stores.ids.filter(reach.includes(store:)), hasMembers: reach.includesMembers)
    }

    /// A replica that was lost counts too: it is repaired, and does not end the protection of its snapshot.
    func places(having chunks: [ChunkID]) async throws -> Places {
        let storeIDs = context.stores.ids
        var places = places(in: .everywhere)
        for page in chunks.pages(of: 256) {
            let ids = Array(page)
            let pieces = try await context.catalog.pieces(of: ids)
            let replicas = try await context.catalog.replicas(of: ids + pieces.values.joined().map(\.id))
            for id in ids {
                let forms = [id] + pieces[id, default: []].map(\.id)
                let nodes = Set(forms.flatMap { replicas[$0, default: []] }.map(\.node))
                places.keep(Places(stores: nodes, hasMembers: !nodes.isSubset(of: storeIDs)))
            }
        }
        return places
    }
}
