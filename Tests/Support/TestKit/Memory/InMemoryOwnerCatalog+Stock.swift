package import QuloudCore
import Synchronization

extension InMemoryOwnerCatalog: StockCatalog {
    package func stock(
        at node: NodeID, after chunk: ChunkID?, before moment: Timestamp, limit: Int
    ) async throws(CatalogError) -> [StockItem] {
        state.withLock { state in
            let kept = state.allCounting.filter { $0.node == node && $0.since < moment }.compactMap { replica in
                state.chunks[replica.chunk].map {
                    StockItem(chunk: $0.id, epoch: $0.epoch, contentKey: $0.contentKey, sealedSize: $0.sealedSize)
                }
            }
            let released = state.releases.filter { $0.key.node == node }.map { copy, release in
                StockItem(
                    chunk: copy.chunk, epoch: release.epoch, contentKey: release.contentKey, sealedSize: release.size)
            }
            let all = (kept + released).filter { item in chunk.map { item.chunk > $0 } ?? true }
            return Array(all.sorted { $0.chunk < $1.chunk }.prefix(max(limit, 0)))
        }
    }

    @discardableResult
    package func note(
        stockAt node: NodeID, after first: ChunkID?, upTo last: ChunkID?, placedBefore moment: Timestamp,
        provenAt proof: Timestamp?, next: Timestamp
    ) async throws(CatalogError) -> Int {
        state.withLock { state in
            let meant = state.allCounting.filter { replica in
                replica.node == node && replica.since < moment && first.map { replica.chunk > $0 } ?? true
                    && last.map { replica.chunk <= $0 } ?? true
            }
            for replica in meant {
                var noted = replica
                noted.nextAudit = proof == nil ? min(replica.nextAudit, next) : next
                if let proof { (noted.state, noted.provenAt) = (.valid, max(replica.provenAt, proof)) }
                state.replicas[replica.chunk]?[node] = noted
            }
            return meant.count
        }
    }

    package func doubtsDue(
        after start: Timestamp, by moment: Timestamp, on node: NodeID, limit: Int
    ) async throws(CatalogError) -> [Replica] {
        let due = try await replicasDue(by: moment, on: node, limit: .max)
        return Array(due.filter { $0.state != .valid && $0.nextAudit > start }.prefix(max(limit, 0)))
    }

    package func stockRuns() async throws(CatalogError) -> [NodeID: [UInt8]] { state.withLock(\.stockRuns) }

    package func keep(stockRun: [UInt8]?, of node: NodeID) async throws(CatalogError) {
        state.withLock { $0.stockRuns[node] = stockRun }
    }
}
