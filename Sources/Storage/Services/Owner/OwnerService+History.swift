import QuloudCore
import QuloudOwner

/// Work that writes the history, compares it with the holders' or recovers it.
extension OwnerService {
    /// Runs what writes history and nothing else, after a look whether this catalog has the newest.
    /// - Parameter other: looks with this context, such as one that does not wait for the broker.
    package func changingHistory<Value: Sendable>(
        in other: OwnerContext? = nil, _ observer: @escaping Observer,
        _ change: @escaping @Sendable () async throws -> Value
    ) async throws -> Value {
        try await taking(.history, observer) { _ in
            try await history.watching {
                try await HistoryGuard(other ?? context).check()
                return try await change()
            }
        }
    }

    /// Writes one change of the history, and offers the new head to the holders.
    @discardableResult
    func writeHistory(
        _ change: HistoryWriter.Change, observer: @escaping Observer
    ) async throws -> (forgotten: Set<SnapshotID>, headCopies: Int) {
        try await makingSpace(observer) {
            try await changingHistory(observer) { () async throws -> (forgotten: Set<SnapshotID>, headCopies: Int) in
                let written = try await HistoryWriter(context).write(change)
                return (written.forgotten, try await HeadKeeper(context).spread(written.head).kept.count)
            }
        }
    }

    /// Returns how many of its chunks are gone for good.
    package func bringBack(_ snapshot: Snapshot, observer: @escaping Observer) async throws -> Int {
        try await taking(.history, observer) { _ in
            let missing = try await history.watching { try await BringBack(context).run(snapshot) }
            try await raiseRedundancy(afterLearning: [snapshot])
            return missing
        }
    }

    /// Learns what another machine has backed up since.
    package func follow(observer: @escaping Observer) async throws {
        do { try await compareHistory() } catch is HistoryError { _ = try await recover(observer: observer) }
    }

    /// - Parameter forReading: while the broker is away, the linked holders will do.
    package func compareHistory(forReading: Bool = false) async throws {
        let context = forReading ? await context.with(workContext().policy.overLinks) : context
        try await history.watching { try await HistoryGuard(context).check(orIn: history.originalHistory) }
    }

    /// Holders that joined since the last backup are to keep the head too; never that of an old catalog.
    package func publishHead(isRoutine: Bool = false) async throws {
        try await history.watching {
            let isQuiet = isRoutine && context.isQuietTime
            // A conflict that is known may have been found on a disk, and must not end because that was not asked.
            let sparesDisks = isQuiet && history.problem == nil
            try await HistoryGuard(context, sparesDisks: sparesDisks).check()
            // Asking is answered from memory, but a holder writes what it is given.
            let isEverywhere = try await context.holdingNodes().isSubset(of: context.catalog.headKeepers())
            if isQuiet, isEverywhere { return }
            if let head = try await context.catalog.head() {
                try await HeadKeeper(context).spread(head, sparesDisks: sparesDisks)
            }
            try await announce(.headPublished)
        }
    }
}
