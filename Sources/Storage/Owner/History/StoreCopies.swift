import QuloudCore

/// Asks an own store which chunks it has. It answers from its index.
struct StoreCopies: Sendable {
    private let context: OwnerContext

    init(_ context: OwnerContext) { self.context = context }

    /// Takes them out of its trash, if they are there.
    func find(_ chunks: [ChunkHandle], at store: NodeID) async throws -> [AcceptedReplica] {
        let reception = Reception(context)
        let lease = reception.since.advanced(by: OwnStore.lease)
        var copies: [AcceptedReplica] = []
        for start in stride(from: 0, to: chunks.count, by: Limits.batchMax) {
            let some = Array(chunks[start...].prefix(Limits.batchMax))
            var receipts = try await Locator(context).ask(store, for: some).receipts.compactMapValues(\.first)
            let trashed = some.filter { receipts[$0.id]?.receipt.isOfTrash == true }
            if !trashed.isEmpty {
                let answers = try await NodeRequests(context).renew(trashed, at: store).answers
                for (chunk, answer) in zip(trashed, answers) where answer.standing == nil { receipts[chunk.id] = nil }
            }
            copies += some.compactMap { receipts[$0.id] }.map { AcceptedReplica($0, lease: lease, reception) }
        }
        return copies
    }
}
