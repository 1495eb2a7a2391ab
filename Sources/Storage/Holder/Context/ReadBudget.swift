import QuloudCore
import Synchronization

/// The bytes that audits and scrubs have read in one calendar month, and what a limit still allows.
package struct MonthlyReads: Codable, Sendable, Equatable {
    package enum Purpose: Sendable { case audit, scrub }

    /// Such as "2026-03".
    package let month: String
    package var audited: Int64 = 0
    package var scrubbed: Int64 = 0

    package init(month: String) { self.month = month }

    /// With the default schedule, an owner audits a replica at most every 15 days.
    package static func neededForAudits(ofStored bytes: Int64) -> Int64 { 2 * bytes }

    /// The scrub gets only what audits will not need: an owner writes off replicas that stay unproved.
    package func allows(_ purpose: Purpose, limit: Int64?, storedBytes: Int64) -> Bool {
        guard let limit else { return true }
        let reserved = purpose == .scrub ? Self.neededForAudits(ofStored: storedBytes) : 0
        return scrubbed + max(audited, reserved) < limit
    }
}

/// A meter and limit for reads from a store whose provider bills downloads. Retrievals never pass through it.
package final class ReadBudget: Sendable {
    private let limit: Int64?
    private let month: @Sendable () -> String
    private let state: Mutex<MonthlyReads>

    package init(limit: Int64?, from reads: MonthlyReads, month: @escaping @Sendable () -> String) {
        (self.limit, self.month) = (limit, month)
        state = Mutex(reads)
    }

    package var reads: MonthlyReads { current { $0 } }

    func allows(_ purpose: MonthlyReads.Purpose, storedBytes: Int64 = 0) -> Bool {
        reads.allows(purpose, limit: limit, storedBytes: storedBytes)
    }

    /// Counts a read if it brought any bytes, so that an outage uses up nothing.
    func count(_ held: HeldBytes, of holding: Holding, for purpose: MonthlyReads.Purpose) {
        switch (held, purpose) {
        case (.missing, _), (.unreadable, _): break
        case (_, .audit): current { $0.audited += Int64(holding.storedSize) }
        case (_, .scrub): current { $0.scrubbed += Int64(holding.storedSize) }
        }
    }

    private func current<Value: Sendable>(_ body: (inout MonthlyReads) -> Value) -> Value {
        let month = month()
        return state.withLock { reads in
            if reads.month != month { reads = MonthlyReads(month: month) }
            return body(&reads)
        }
    }
}

/// A blob store whose reads cost money.
package protocol MeteredStore: BlobStore {
    var budget: ReadBudget { get }
    /// False during a known outage.
    var isReadable: Bool { get }
}

extension HolderContext {
    /// Nil for a disk.
    package var budget: ReadBudget? { metered?.budget }
}
