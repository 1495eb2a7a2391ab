import QuloudCore
import Synchronization

/// The one `DestinationTable` of a process, behind a lock and with a clock.
package final class SharedDestinationTable: Sendable {
    private let state = Mutex(DestinationTable())
    private let trials = Mutex<[NodeID: ByteGate]>([:])
    private let time: any TimeSource
    /// Fulfilled once this process has asked its holders whether they are there.
    package let firstCheck = Promise<Void>()
    /// Gives a member's name. The owner itself knows only ids and labels.
    package let memberName = Latest<@Sendable (NodeID) -> String?>({ _ in nil })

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

    /// Bounds what is requested from a peer of unknown pace, and with it how long a slow line could explain a silence.
    func trialGate(of node: NodeID) -> ByteGate {
        trials.withLock { gates in
            let gate = gates[node] ?? ByteGate(capacity: Limits.sealedChunkSizeMax)
            gates[node] = gate
            return gate
        }
    }

    /// Runs a step of a recovery, which asks these holders again for as long as they stay connected.
    /// - Returns: its result, and the holders that it had to give up.
    func awaiting<Value>(
        _ holders: Set<NodeID>, _ work: () async throws -> Value
    ) async rethrows -> (value: Value, givenUp: Set<NodeID>) {
        apply(.recovery(.awaited), to: holders)
        defer { apply(.recovery(.notAwaited), to: holders) }
        let value = try await work()
        return (value, holders.filter { self[$0].recovery == .givenUp })
    }
}
