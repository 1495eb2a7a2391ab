/// What an owner's node works at.
package enum OwnerWork: Sendable, CaseIterable {
    case backup, healing, audit
    /// Moves snapshots to new keys.
    case resealing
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
        case (.resealing, .audit), (.audit, .resealing): true
        case (.resealing, _), (_, .resealing): false
        // The same replicas would be challenged twice.
        case (.audit, .audit): false
        case (.audit, .backup), (.audit, .healing), (.backup, .audit), (.healing, .audit): true
        }
    }

    /// Whether it may go on between two slices of `other`.
    func goes(between other: OwnerWork) -> Bool {
        switch (self, other) {
        case (.alone, .backup), (.alone, .healing): false
        // The backup would finish with chunks under the old keys, after the move had been declared complete.
        case (.resealing, .backup): false
        default: true
        }
    }

    /// As whoever waits for it is told.
    package var description: String {
        switch self {
        case .backup: "a backup"
        case .healing: "a repair"
        case .resealing: "re-encryption"
        case .audit: "an audit"
        case .history: "a history update"
        case .pruning: "a prune"
        case .alone: "another command"
        }
    }
}
