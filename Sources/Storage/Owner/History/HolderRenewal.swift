import QuloudCore

/// Renews many leases at one holder: by their packs where it can, and the rest with a proof for each chunk.
struct HolderRenewal: Sendable {
    private let context: OwnerContext
    private let node: NodeID
    private var hasPacks: Bool
    private(set) var sum = RenewLeases.Renewal()

    init(_ context: OwnerContext, at node: NodeID) async throws(CatalogError) {
        (self.context, self.node) = (context, node)
        hasPacks = try await context.profiles()[node]?.has(.packs) == true
    }

    /// False if the holder does not answer.
    /// - Parameter replicas: in upload order; at most `Neighbours.chunksMax`.
    mutating func renew(_ replicas: [Replica]) async throws -> Bool {
        let left =
            hasPacks && replicas.count >= context.settings.neighboursFrom ? try await renewByPack(replicas) : replicas
        for page in left.pages(of: MessageKind.renewRequest.chunksMax) {
            // In order of id, which tells the holder nothing of files.
            let batch = page.sorted { $0.chunk < $1.chunk }
            guard let count = try await RenewLeases(context).renew(batch, at: node) else { return false }
            sum.renewed += count
            sum.refused += batch.count - count
        }
        return true
    }

    /// Returns those that were not renewed.
    private mutating func renewByPack(_ all: [Replica]) async throws -> [Replica] {
        let replicas = try await context.counting(all)
        let anchors = try await context.handles(
            of: Neighbours.anchors(among: replicas.count).map { replicas[$0].chunk })
        guard !anchors.isEmpty else { return replicas }
        let action = Neighbours.Action.renew(lease: context.settings.lease, guardFor: context.settings.guardFor)
        let standings = try await unlessHolderFails { [context, node] in
            try await NodeRequests(context).neighbours(action, replicas.map(\.chunk), beside: anchors, at: node)
        }
        guard let standings else {
            // It may have gone back to an older release, or its line may be too slow for so long a request.
            hasPacks = false
            return replicas
        }
        let changes = replicas.compactMap { replica in
            standings[replica.chunk].map { ReplicaChange(replica, .lease(until: $0.endsAt)) }
        }
        try await context.catalog.apply(changes)
        sum.renewed += changes.count
        return replicas.filter { standings[$0.chunk] == nil }
    }
}

extension OwnerContext {
    /// Without those that have left the catalog or were released meanwhile: a renewal would take them out of the trash.
    func counting(_ replicas: [Replica]) async throws(CatalogError) -> [Replica] {
        let rows = try await catalog.replicas(of: replicas.map(\.chunk))
        return replicas.filter { one in rows[one.chunk, default: []].contains { $0.node == one.node && $0.state.counts }
        }
    }
}
