import QuloudCore

extension OwnerContext {
    /// The replicas on a node whose audit is due, or else those of `misdatedReplicas`.
    func replicasToAudit(on node: NodeID, limit: Int) async throws(CatalogError) -> [Replica] {
        let due = try await catalog.replicasDue(by: time.now, on: node, limit: limit)
        return due.isEmpty ? try await misdatedReplicas(on: node, limit: limit) : due
    }

    /// Replicas whose audit is further ahead than any is ever planned, because the clock was ahead then. Their dates are
    /// left as they are until they are audited: it may be now that the clock is wrong.
    func misdatedReplicas(on node: NodeID, limit: Int) async throws(CatalogError) -> [Replica] {
        // A peer answers only while the clocks agree.
        if stores[node] == nil {
            guard case .agrees = clock.finding else { return [] }
        }
        let horizon = time.now.advanced(by: max(settings.coverWithin, settings.retryAfter) + DailyHour.day)
        return try await catalog.replicasDue(after: horizon, on: node, limit: limit)
    }
}
