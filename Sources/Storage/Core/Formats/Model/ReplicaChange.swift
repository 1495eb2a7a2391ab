/// What became known of one copy, to be applied to its row as it is by then. Whoever reads a row, asks a node and waits for
/// the answer knows nothing of what others wrote meanwhile: it says what happened, and never how the row is to look.
package struct ReplicaChange: Sendable, Equatable {
    package enum Verb: Sendable, Equatable {
        /// The node proved that it has the chunk, and is challenged again then.
        case prove(at: Timestamp, next: Timestamp)
        /// The node answered, and proved nothing; it is challenged again then. `unasked` is time since it became suspect in which
        /// nobody asked.
        case suspect(at: Timestamp, next: Timestamp, unasked: Duration = .zero)
        /// Nothing is said of the copy; it is challenged again then.
        case postpone(to: Timestamp)
        /// To be challenged by then at the latest.
        case hasten(to: Timestamp)
        case lose(LossReason, at: Timestamp)
        /// Until when the node keeps it, by its own word.
        case lease(until: Timestamp)
    }

    package let chunk: ChunkID
    package let node: NodeID
    /// Which copy is meant: a later receipt begins another one.
    package let since: Timestamp
    /// The state that was known when the node was asked.
    package let known: ReplicaState
    package let verb: Verb

    /// - Parameter replica: as it was read before the node was asked.
    package init(_ replica: Replica, _ verb: Verb) {
        chunk = replica.chunk
        node = replica.node
        since = replica.since
        known = replica.state
        self.verb = verb
    }

    /// The row after the change; `nil` leaves it alone.
    package func applied(to row: Replica) -> Replica? {
        // A copy that was placed anew meanwhile: what was asked was asked of the one before.
        guard row.since == since else { return nil }
        var changed = row
        switch verb {
        case .prove(let moment, let next):
            // A judgement stands unless the proof was asked for in its knowledge.
            guard row.state.counts || row.state == known else { return nil }
            changed.state = .valid
            // Proofs may be applied out of order, but one from days ahead is of a wrong clock.
            changed.provenAt = row.provenAt.since(moment) > DailyHour.day ? moment : max(row.provenAt, moment)
            changed.nextAudit = next
        case .suspect(let moment, let next, let unasked):
            guard row.state.counts else { return nil }
            changed.state = row.state.suspected(at: moment, unasked: unasked)
            changed.nextAudit = next
        case .postpone(let moment):
            guard row.state.counts else { return nil }
            changed.nextAudit = moment
        case .hasten(let moment):
            guard row.state.counts, moment < row.nextAudit else { return nil }
            changed.nextAudit = moment
        case .lose(let reason, let moment):
            guard row.state.yields(to: reason) else { return nil }
            changed.state = .lost(reason, at: moment)
        case .lease(let end):
            changed.leaseUntil = end
        }
        return changed == row ? nil : changed
    }
}

extension ReplicaState {
    /// One challenge more without a proof.
    fileprivate func suspected(at moment: Timestamp, unasked: Duration) -> ReplicaState {
        if case .suspect(let since, let tries) = self {
            return .suspect(since: min(moment, since.advanced(by: unasked)), tries: tries + 1)
        }
        return .suspect(since: moment, tries: 1)
    }

    /// What a node says of its own copy is worth more than its silence.
    fileprivate func yields(to reason: LossReason) -> Bool {
        switch self {
        case .valid, .unproved, .suspect: true
        case .lost(.silent, _): reason != .silent
        case .lost: false
        }
    }
}
