import QuloudCore
import Synchronization

/// A role's connection to the broker, which may come later than the role and may be replaced. Calls without one fail.
package final class ConnectionSlot<Side: Sendable>: Sendable {
    private let state: Latest<Result<Side, FabricError>>
    private let changes = Atomic(0)

    /// - Parameter absence: by default, an error that nothing waits out.
    package init(absence: FabricError = .notConnected) { state = Latest(.failure(absence)) }

    package func set(_ side: Result<Side, FabricError>) {
        state.set(side)
        changes.add(1, ordering: .sequentiallyConsistent)
    }

    /// Rises when the connection is replaced.
    var generation: Int { changes.load(ordering: .sequentiallyConsistent) }

    package func side() throws(FabricError) -> Side { try state.value.get() }
}

extension FabricError {
    package static let notConnected = FabricError(.unsuitable, "not connected to a broker")
}

extension ConnectionSlot: HolderFabric where Side == any HolderFabric {
    package func waiting(for node: NodeID) async throws(FabricError) -> [TicketAddress: Int] {
        try await side().waiting(for: node)
    }

    package func tickets(from address: TicketAddress, limit: Int, wait: Duration) async throws(FabricError)
        -> [Delivery]
    {
        try await side().tickets(from: address, limit: limit, wait: wait)
    }

    package func settle(_ deliveries: [Delivery], _ settlement: Settlement) async throws(FabricError) {
        try await side().settle(deliveries, settlement)
    }

    package func fetch<Value: Sendable>(
        _ chunk: ChunkID, from postbox: Postbox, _ body: @Sendable (UnsafeRawBufferPointer) -> Value
    ) async throws(FabricError) -> Value? {
        try await side().fetch(chunk, from: postbox, body)
    }

    package func send(_ receipts: [UInt8], to postbox: Postbox) async throws(FabricError) {
        try await side().send(receipts, to: postbox)
    }

    package func call<Answer: Sendable>(
        _ node: NodeID, patience: Duration, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable ([UInt8]) -> Answer?
    ) async throws(FabricError) -> Answer? {
        try await side().call(node, patience: patience, request: request, accept: accept)
    }

    /// Waits, as a subscription does while its connection is down.
    package func serve(as node: NodeID, answer: @escaping @Sendable (Question) async -> [UInt8]?)
        async throws(FabricError)
    {
        try? await state.wait { (try? $0.get()) != nil }
        try await (try? side())?.serve(as: node, answer: answer)
    }
}
