import QuloudCore

/// When a destination was last found to have lost or damaged a replica. A clean audit of all that it has removes it.
package struct LossRecord: Observation, Equatable {
    package static let kind = ObservationKind.loss

    package let at: Timestamp

    init(at: Timestamp) { self.at = at }
    package init(from reader: inout WireReader) throws(WireError) { at = try reader.timestamp() }
    package func write(to writer: inout WireWriter) { writer.put(at) }
}

extension OwnerContext {
    /// Applies what a check or a download has shown. Every loss goes through here, so that it counts against its
    /// destination once, whichever work met it.
    /// - Returns: the replicas that changed.
    @discardableResult
    package func apply(verdicts changes: [ReplicaChange]) async throws(CatalogError) -> [Replica] {
        let changed = try await catalog.apply(changes)
        let counted = Set(changes.filter(\.known.counts).map { ReplicaID($0.chunk, at: $0.node) })
        var losses: [NodeID: Set<ChunkID>] = [:]
        for replica in changed where counted.contains(replica.id) {
            // A lease that ended is the owner's own fault.
            guard case .lost(let reason, _) = replica.state, reason != .expired else { continue }
            losses[replica.node, default: []].insert(replica.chunk)
        }
        for (node, chunks) in losses.sorted(by: { $0.key < $1.key }) {
            try await noteLosses(chunks.count, at: node)
        }
        return changed
    }

    /// Also for what is written again without a verdict: an unreadable replica, or one of a store's small files.
    package func noteLosses(_ count: Int, at node: NodeID) async throws(CatalogError) {
        var record = NodeRecord()
        record.failures = count
        try await note([node: record])
        try await keep(LossRecord(at: time.now), of: node.description)
    }
}
