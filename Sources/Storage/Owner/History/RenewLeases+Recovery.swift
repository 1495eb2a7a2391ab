import QuloudCore

extension RenewLeases {
    /// Renews every lease on a holder, due or not. The holder books what is renewed to the node that asked, so this
    /// moves the usage of a lost machine to its successor. False when the holder does not answer.
    package func renewAll(at node: NodeID, in catalog: any OwnerCatalog) async throws -> Bool {
        var holder = try await HolderRenewal(context, at: node)
        var position: (chunk: ChunkID, node: NodeID)?
        while true {
            try Task.checkCancellation()
            let page = try await catalog.replicas(after: position, on: node, limit: Neighbours.chunksMax)
            guard let last = page.last else { return true }
            guard try await holder.renew(page) else { return false }
            position = (last.chunk, last.node)
        }
    }
}

extension OwnerContext {
    /// When the first lease of a replica ends, unless it is renewed; nil without replicas.
    package func firstLeaseEnd() async throws(CatalogError) -> Timestamp? {
        var ends: [Timestamp] = []
        for node in try await catalog.nextAudits().keys {
            ends += try await catalog.replicasExpiring(
                from: Timestamp(milliseconds: .min), before: Timestamp(milliseconds: .max), on: node, after: nil,
                limit: 1
            ).map(\.leaseUntil)
        }
        return ends.min()
    }
}
