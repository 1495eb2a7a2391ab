import QuloudCore
import Synchronization

/// What an owner's node works at.
package enum OwnerWork: Sendable, CaseIterable {
    case backup, healing, audit
    /// Forgets snapshots, or brings them back.
    case history
    /// Lets go of what no snapshot needs.
    case pruning
    /// Opens the databases for itself.
    case alone

    /// Whether the two may go on beside each other: the one place that says so. What changes replicas says what happened to them
    /// (`ReplicaChange`), never how their rows are to look, so most may. Restores, listings, renewals and looks around need not ask.
    package func goes(beside other: OwnerWork) -> Bool {
        switch (self, other) {
        case (.alone, _), (_, .alone): false
        // What is wanted is not to change while it is being found out, and an audit changes nothing of it.
        case (.pruning, .audit), (.audit, .pruning): true
        case (.pruning, _), (_, .pruning): false
        // Whoever writes history notices that another was faster.
        case (.history, _), (_, .history): true
        // Both place chunks: each would take what the other has not placed yet for missing.
        case (.backup, .backup), (.backup, .healing), (.healing, .backup), (.healing, .healing): false
        // The same replicas would be challenged twice.
        case (.audit, .audit): false
        case (.audit, .backup), (.audit, .healing), (.backup, .audit), (.healing, .audit): true
        }
    }

    /// As whoever waits for it is told.
    package var description: String {
        switch self {
        case .backup: "a backup"
        case .healing: "a repair"
        case .audit: "an audit"
        case .history: "a history update"
        case .pruning: "a prune"
        case .alone: "another command"
        }
    }
}

/// Lets work through that may go on beside what is under way, the rest in order of arrival.
package final class Turnstile: Sendable {
    private struct Entry: Sendable {
        let work: OwnerWork
        let left = Promise<Void>()
    }
    private let entries = Mutex<[Entry]>([])

    /// - Parameter waiting: told what has to end first, if something has to.
    package func taking<Value: Sendable>(
        _ work: OwnerWork, waiting: @Sendable (OwnerWork) -> Void = { _ in },
        _ body: @Sendable () async throws -> Value
    ) async throws -> Value {
        let (entry, before) = enter(work)
        defer { leave(entry) }
        if let first = before.first { waiting(first.work) }
        for other in before { try await other.left.value() }
        try Task.checkCancellation()
        return try await body()
    }

    private func enter(_ work: OwnerWork) -> (Entry, before: [Entry]) {
        entries.withLock { entries in
            let entry = Entry(work: work)
            let before = entries.filter { !$0.work.goes(beside: work) }
            entries.append(entry)
            return (entry, before)
        }
    }

    private func leave(_ entry: Entry) {
        entries.withLock { $0.removeAll { $0.left === entry.left } }
        entry.left.fulfil(.success(()))
    }
}
