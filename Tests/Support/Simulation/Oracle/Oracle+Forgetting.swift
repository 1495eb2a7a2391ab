import QuloudCore
import Synchronization

/// What the oracle says to what is let go.
extension Oracle {
    func setGuard(_ span: Duration) { state.withLock { $0.guardFor = span } }
    /// - Parameter manifest: its root. A snapshot that is sealed anew has another one, and needs other chunks.
    func needs(manifest: ChunkID, _ chunks: Set<ChunkID>) { state.withLock { $0.needs[manifest] = chunks } }

    func keepsRing(_ sealed: [UInt8]) { state.withLock { $0.rings.append(sealed) } }
    var rings: [[UInt8]] { state.withLock(\.rings) }

    /// 10, for owners.
    /// - Parameter kept: the snapshots that the owner's catalog has.
    func letsGo(_ chunks: [ChunkID], of kept: [Snapshot]) {
        let needs = state.withLock(\.needs)
        let needed = kept.lazy.compactMap { snapshot in
            chunks.first { needs[snapshot.manifest.id]?.contains($0) == true }.map { ($0, snapshot.id) }
        }.first
        if let (chunk, snapshot) = needed {
            violate(.wantedKept, "\(chunk.short) is let go, and snapshot \(snapshot.short) needs it")
        }
    }

    /// 10, for holders: whoever asks.
    func checkGuard(_ holding: Holding, at node: NodeID) {
        let isEarly = state.withLock { state -> Bool in
            guard let model = state.nodes[node], model.isHonest, let kept = model.kept[holding.chunk],
                let guarded = kept.guardedUntil
            else { return false }
            return guarded > model.clock.latest && holding.leaseUntil > model.clock.latest && !kept.isSurplus
        }
        if isEarly { violate(.wantedKept, "\(node.short) lets go of \(holding.chunk.short), which is guarded") }
    }
}
