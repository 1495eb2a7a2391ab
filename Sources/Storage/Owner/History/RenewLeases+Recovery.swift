import QuloudCore

extension RenewLeases {
    /// Renews every lease on a holder, due or not. The holder books what is renewed to the node that asked, so this
    /// moves the usage of a lost machine to its successor. False when the holder does not answer.
    package func renewAll(at node: NodeID, in catalog: any OwnerCatalog) async throws -> Bool {
        var holder = try await HolderRenewal(context, at: node)
        for try await page in catalog.replicaPages(on: node, of: Neighbours.chunksMax) {
            try Task.checkCancellation()
            guard try await holder.renew(page) else { return false }
        }
        return true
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
