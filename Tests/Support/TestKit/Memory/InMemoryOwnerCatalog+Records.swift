package import QuloudCore
import Synchronization

extension InMemoryOwnerCatalog: RecordCatalog {
    package func note(_ records: [NodeID: NodeRecord], on day: Int) async throws(CatalogError) {
        state.withLock { state in
            for (node, record) in records { state.records[day, default: [:]][node, default: NodeRecord()] += record }
            state.records = state.records.filter { $0.key > day - RecordRule.days }
        }
    }

    package func note(_ profiles: [NodeID: NodeProfile]) async throws(CatalogError) {
        state.withLock { $0.profiles.merge(profiles) { $1 } }
    }

    package func records(since day: Int) async throws(CatalogError) -> [NodeID: NodeRecord] {
        state.withLock { state in
            var sums: [NodeID: NodeRecord] = [:]
            for (node, record) in state.records.filter({ $0.key >= day }).values.flatMap(\.self) {
                sums[node, default: NodeRecord()] += record
            }
            return sums
        }
    }

    package func dailyRecords(since day: Int) async throws(CatalogError) -> [Int: [NodeID: NodeRecord]] {
        state.withLock { state in state.records.filter { $0.key >= day && !$0.value.isEmpty } }
    }

    package func proofs(
        on node: NodeID, after start: Timestamp, upTo end: Timestamp
    ) async throws(CatalogError) -> Int {
        state.withLock { state in
            state.replicas.values.flatMap(\.values).count {
                $0.node == node && $0.state.counts && $0.provenAt > start && $0.provenAt <= end
            }
        }
    }
}
