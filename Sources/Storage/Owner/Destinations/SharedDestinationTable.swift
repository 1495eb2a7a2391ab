import QuloudCore
import Synchronization

/// The one `DestinationTable` of a process, behind a lock and with a clock.
package final class SharedDestinationTable: Sendable {
    private let state = Mutex(DestinationTable())
    private let time: any TimeSource
    /// Fulfilled once this process has asked its holders whether they are there.
    package let firstCheck = Promise<Void>()

    package init(_ time: any TimeSource) { self.time = time }

    /// A copy of the table as it is now.
    package var table: DestinationTable { state.withLock { $0 } }

    package subscript(node: NodeID) -> DestinationRecord { state.withLock { $0[node] } }

    package func nodes(where matches: (DestinationRecord) -> Bool) -> Set<NodeID> { table.nodes(where: matches) }

    package func apply(_ event: DestinationEvent, to node: NodeID) { apply(event, to: CollectionOfOne(node)) }

    package func apply(_ event: DestinationEvent, to nodes: some Sequence<NodeID>) {
        let now = DestinationTime(uptime: time.uptime, timestamp: time.now)
        update { table in
            for node in nodes { table.apply(event, to: node, at: now) }
        }
    }

    package func measure<Value: Sendable>(_ node: NodeID, _ body: (inout DestinationPaces) -> Value) -> Value {
        update { $0.measure(node, body) }
    }

    package func update<Value: Sendable>(_ body: (inout DestinationTable) -> Value) -> Value {
        state.withLock { body(&$0) }
    }
}
