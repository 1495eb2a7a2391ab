import QuloudCore
import QuloudRuntime

/// Sends requests under one repair token, for its owner or its delegate.
package struct RepairLine: Sendable {
    let context: OwnerContext
    let token: RepairToken

    package init(_ context: OwnerContext, token: RepairToken) { (self.context, self.token) = (context, token) }

    /// Returns nil if the node does not respond. Throws if the broker is to blame, which says nothing about the node.
    package func ask(_ node: NodeID, _ action: RepairRequest.Action) async throws -> RepairResponse? {
        try await context.peers.answer(from: node, .repair, timeout: Self.timeout(of: action)) {
            RepairRequest(action, under: token, context: $0).encoded
        } accept: { bytes, request -> RepairResponse? in
            if case .fetch(let permit) = action, SealedChunk.id(of: bytes) == permit.chunk {
                return .chunk(Array(bytes))
            }
            return try? RepairResponse.verified(Array(bytes), from: node, request: request)
        }
    }

    /// Asks all at once, and returns the responses that came.
    package func ask(_ nodes: Set<NodeID>, _ action: RepairRequest.Action) async throws -> [NodeID: RepairResponse] {
        let responses = try await nodes.sorted().concurrently { node -> (NodeID, RepairResponse?) in
            (node, try await ask(node, action))
        }
        return responses.reduce(into: [:]) { $0[$1.0] = $1.1 }
    }

    private static func timeout(of action: RepairRequest.Action) -> Duration {
        switch action {
        case .probe, .revoke, .other: .seconds(10)
        case .offer, .offerBySection: .seconds(20)
        case .readSection, .readPage, .writePage: .seconds(60)
        case .check, .fetch, .store: ProofPace.longTimeout
        }
    }
}
