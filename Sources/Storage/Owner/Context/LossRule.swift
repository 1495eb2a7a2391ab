import QuloudCore

/// What is known of a copy, and what follows from it: the one place that decides that a copy, or a node, is lost. A loss needs
/// a witness: the node's own signed word, a wrong proof, or a silence that lasted while the node was asked. No clock alone, no
/// lease that ended by the owner's books, and no broker that hangs makes one.
package enum LossRule {
    /// What a node gave away about one copy.
    package enum Evidence: Sendable, Equatable {
        case proof
        case wrongProof
        /// Its signed word that it does not have the chunk, whatever it was asked to do with it.
        case denial
        /// Its signed word that its copy is damaged.
        case damage
        /// It answered that it could not read the chunk just now, or left it out of its answer.
        case excuse
    }

    package struct Terms: Sendable {
        /// By a clock that agrees with those of others.
        package var now: Timestamp
        package var cover: Duration
        package var retryAfter: Duration
        package var grace: Duration
        /// Uniform in `0 ..< 1`.
        package var draw: Double
        package var hour: DailyHour?
    }

    package static func verb(for replica: Replica, _ evidence: Evidence, _ terms: Terms) -> ReplicaChange.Verb {
        let again = terms.now.advanced(by: terms.retryAfter)
        switch evidence {
        case .proof:
            return .prove(
                at: terms.now,
                next: AuditSchedule.next(after: terms.now, cover: terms.cover, draw: terms.draw, in: terms.hour))
        case .wrongProof: return .lose(.refuted, at: terms.now)
        case .denial: return .lose(replica.leaseUntil < terms.now ? .expired : .admitted, at: terms.now)
        case .damage: return .lose(.damaged, at: terms.now)
        // An excuse is no proof: it is good for the grace period, or a node could live on excuses.
        case .excuse:
            let unasked = unasked(replica, terms)
            guard case .suspect(let since, _) = replica.state, terms.now.since(since) - unasked >= terms.grace else {
                return .suspect(at: terms.now, next: again, unasked: unasked)
            }
            return .lose(.withheld, at: terms.now)
        }
    }

    /// Time since the last question about this copy that counts for nothing, as with a silence.
    private static func unasked(_ replica: Replica, _ terms: Terms) -> Duration {
        let lastAsked = replica.nextAudit.advanced(by: .zero - terms.retryAfter)
        return max(.zero, terms.now.since(lastAsked) - max(gapMax, terms.retryAfter * 2))
    }

    /// Whether a node is lost with all that it holds.
    package static func isLost(_ silence: Silence, grace: Duration) -> Bool { silence.lasting >= grace }

    /// How much longer a silence lasts with one more question that was let go by. Only time in which the node was really asked
    /// counts: each question stands for `gapMax` at most, whatever a clock says of the time since the one before.
    /// - Parameters:
    ///   - previous: when the node let one go by before, by the clock that only goes forward; `nil` in an earlier process.
    ///   - recorded: the same by the wall clock, as it was written down.
    package static func span(
        since previous: Duration?, recorded: Timestamp?, uptime: Duration, now: Timestamp
    ) -> Duration {
        let span = previous.map { uptime - $0 } ?? recorded.map { now.since($0) } ?? .zero
        return min(max(span, .zero), gapMax)
    }

    /// For how long one question without an answer can stand.
    package static let gapMax: Duration = .seconds(7200)
}
