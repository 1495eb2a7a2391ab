/// What must hold whatever happens, by the names that failures are reported with.
enum Invariant: String, Sendable, CaseIterable {
    /// 1: no receipt leaves a holder before blob and index row are durable.
    case receiptDurable = "receipt-durable"
    /// 2: what a receipt promised is kept, and never are wrong bytes returned.
    case receiptKept = "receipt-kept"
    /// 3: only what distinct nodes vouched for counts.
    case quorumCounted = "quorum-counted"
    /// 4: recovering again gives the same.
    case recoveryIdempotent = "recovery-idempotent"
    /// 5: in a quiet network every chunk reaches its replicas, or the owner is told.
    case converges
    /// 6: no plaintext, name or secret leaves the owner.
    case secrecy
    /// 7: proofs of those who have the bytes are accepted, and no others.
    case auditTruth = "audit-truth"
    /// 8: a restore is exact, or says what is not.
    case restoreExact = "restore-exact"
    /// 9: no holder replaces a head by one whose owner did not know it.
    case historyKept = "history-kept"
    /// 10: no owner lets go of what its snapshots need, and no holder of what is guarded.
    case wantedKept = "wanted-kept"
    /// 11: no witness signs two histories with one key, and where one owner works alone no fork is found.
    case oneHistory = "one-history"
    /// 12: every event that was taken is in its log, once, unless the only machine that had it is lost.
    case eventsKept = "events-kept"
    /// 13: whenever status is green, a restore succeeds; and a healthy fabric is green.
    case greenIsTrue = "green-is-true"
    /// 14: a holder that could not be asked, because the broker was away, never counts as silent or lost.
    case outageBlameless = "outage-blameless"
    /// 15: a member that was removed gets no answer over a link.
    case membersOnly = "members-only"
    /// 16: without the broker, a restore succeeds if every chunk is on a linked holder.
    case restoreLinked = "restore-linked"
    /// 17: ordinary life raises no alarm.
    case quietWhenWell = "quiet-when-well"
    /// 18: all members end up with the host's roster, retire those that are gone, and let nobody else in.
    case membersAgree = "members-agree"
    /// 19: a change of settings, or a component that fails, disturbs only what depends on it.
    case reloadInPlace = "reload-in-place"
    /// 20: no release takes the last copy of a chunk that a kept snapshot needs, whatever the catalog has forgotten.
    case lastCopyKept = "last-copy-kept"
    /// 21: no node sends a request that another refuses as too large.
    case withinLimits = "within-limits"
    /// Nothing waits for ever.
    case terminates
}

/// An invariant that did not hold.
package struct Violation: Error {
    package let invariant: String
    package let text: String
}
