import QuloudCore

/// What a holder keeps, looked at one by one.
package struct HoldingSummary: Sendable, Equatable {
    /// By state.
    package var chunks: [Holding.State: Int] = [:]
    package var bytes: [Holding.State: Int64] = [:]
    package var oldest: Timestamp?
    package var newest: Timestamp?
    /// When the first and the last promise end, of those that were not let go.
    package var firstLeaseEnds: Timestamp?
    package var lastLeaseEnds: Timestamp?
    /// When the last chunk leaves the trash.
    package var trashEnds: Timestamp?
    /// Runs of owners that the chunks came with: a node cannot tell whose they are.
    package var runs = 0

    package static func of(_ context: HolderContext) async throws -> HoldingSummary {
        var summary = HoldingSummary()
        var runs: Set<MailboxID> = []
        try await context.walk { page in
            for holding in page {
                summary.add(holding)
                if let terms = context.terms(of: holding) { runs.insert(terms.mailbox) }
            }
        }
        summary.runs = runs.count
        return summary
    }

    private mutating func add(_ holding: Holding) {
        chunks[holding.state, default: 0] += 1
        bytes[holding.state, default: 0] += Int64(holding.storedSize)
        oldest = min(oldest ?? holding.storedAt, holding.storedAt)
        newest = max(newest ?? holding.storedAt, holding.storedAt)
        if let end = holding.trashedUntil { trashEnds = max(trashEnds ?? end, end) }
        guard holding.state == .stored else { return }
        firstLeaseEnds = min(firstLeaseEnds ?? holding.leaseUntil, holding.leaseUntil)
        lastLeaseEnds = max(lastLeaseEnds ?? holding.leaseUntil, holding.leaseUntil)
    }
}
