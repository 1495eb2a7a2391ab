import QuloudCore

/// Challenges one holder for the copies that a delegate has reported there, and records those that it proves.
struct ReportedCopies: Sendable {
    private let context: OwnerContext
    private let node: KnownNode
    private static let batch = 64

    init(_ context: OwnerContext, at node: KnownNode) { (self.context, self.node) = (context, node) }

    /// Returns how many were proved, and those that the holder has neither proved nor failed.
    func verify(_ chunks: [CatalogChunk]) async throws -> (proved: Int, open: Set<ChunkID>) {
        var (proved, open) = (0, Set(chunks.map(\.id)))
        var waiting: [Challenge] = []
        for start in stride(from: 0, to: chunks.count, by: Self.batch) {
            let some = Array(chunks[start...].prefix(Self.batch))
            waiting += try await Challenge(context, node: node, chunks: some).aggregated()
        }
        while let challenge = waiting.popLast() {
            switch try await challenge.ask(isPatient: true) {
            case .silent: return (proved, open)
            case .wrongSums where challenge.chunks.count > 1: waiting += challenge.halves
            case .wrongSums: open.subtract(challenge.chunks.map(\.id))
            case .answers(let answers, _):
                var accepted: [AcceptedReplica] = []
                for (chunk, answer) in answers.sorted(by: { $0.key < $1.key }) {
                    if case .busy = answer { continue }
                    open.remove(chunk)
                    guard case .proof(_, let standing) = answer, standing.trashedUntil == nil else { continue }
                    accepted.append(replica(of: chunk, until: standing.leaseUntil))
                }
                if !accepted.isEmpty { try await context.catalog.record(accepted) }
                proved += accepted.count
            }
        }
        return (proved, open)
    }

    private func replica(of chunk: ChunkID, until end: Timestamp) -> AcceptedReplica {
        let now = context.clock.now
        let next = AuditSchedule.next(after: now, cover: context.settings.coverWithin, draw: context.entropy.unit())
        let replica = Replica(
            chunk: chunk, node: node.id, state: .valid, since: now, provenAt: now, nextAudit: next, leaseUntil: end)
        return AcceptedReplica(replica: replica, node: node)
    }
}
