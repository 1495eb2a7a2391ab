import QuloudCore

/// Sends each request for an own store to its holder, and all others to the network.
struct StoreRouting: Asking {
    let network: any OwnerFabric
    let stores: OwnStores

    func ask<Answer: Sendable>(
        _ node: NodeID, _ kind: QuestionKind, timeout: Duration, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable (UnsafeRawBufferPointer) -> Answer?
    ) async throws(FabricError) -> Answer {
        var fabric = network
        if let store = stores[node] {
            guard let holder = store.attached else { throw FabricError(.nobody, store.absence) }
            fabric = holder.fabric
        }
        return try await fabric.ask(node, kind, timeout: timeout, request: request, accept: accept)
    }

    func askAll<Answer: Sendable>(
        _ kind: QuestionKind, patience: Duration, limit: Int, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable ([UInt8]) -> Answer?
    ) async throws(FabricError) -> [Answer] {
        try await network.askAll(kind, patience: patience, limit: limit, request: request, accept: accept)
    }
}
