import QuloudCore
import Synchronization

/// Routine liveness checks that the catalog does not have yet. Writing each would keep the disk from sleeping.
package final class Sightings: Sendable {
    private struct State {
        var nodes: [NodeID: KnownNode] = [:]
        var records: [NodeID: NodeRecord] = [:]
    }

    private let state = Mutex(State())

    package var lastSeen: [NodeID: Timestamp] { state.withLock { $0.nodes.mapValues(\.lastSeen) } }

    /// Returns whether the catalog must learn of them now, because it does not know a node as it is, or has not for a day.
    func add(_ nodes: [KnownNode], known: [KnownNode]) -> Bool {
        state.withLock { state in for node in nodes { state.nodes[node.id] = node } }
        return !nodes.allSatisfy { node in
            known.contains {
                ($0.id, $0.agreementKey, $0.label) == (node.id, node.agreementKey, node.label)
                    && node.lastSeen.since($0.lastSeen) < DailyHour.overdue
            }
        }
    }

    func add(_ records: [NodeID: NodeRecord]) {
        state.withLock { state in
            for (node, record) in records { state.records[node, default: NodeRecord()] += record }
        }
    }

    func save(in context: OwnerContext) async throws(CatalogError) {
        let taken = state.withLock { exchange(&$0, with: State()) }
        if !taken.nodes.isEmpty { try await context.catalog.saw(taken.nodes.values.sorted { $0.id < $1.id }) }
        if !taken.records.isEmpty { try await context.note(taken.records) }
    }
}
