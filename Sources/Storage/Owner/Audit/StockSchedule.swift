import QuloudCore

/// When a node takes stock by the schedule, and what waits for that. Only a proof puts a copy's challenge off: what is due stays so
/// meanwhile, and is asked for in a list when the node did not prove it, whatever the reason was.
struct StockSchedule: Sendable {
    let cover: Duration

    /// What a node may take for everything that it keeps.
    var allowance: Duration { cover / 10 }

    /// Whether a node begins: when the first of its proofs has become old. No copy waits twice for the same proof.
    /// - Parameters:
    ///   - first: the copy that is due for longest.
    ///   - last: the run that ended, if it is still on record.
    func begins(for first: Replica?, oldestProof: Timestamp?, after last: StockRun?, now: Timestamp) -> Bool {
        guard let first, now.since(first.provenAt) >= cover / 2 else { return false }
        return last.map { !$0.isPaused(at: now) && $0.isSettled(oldestProof: oldestProof) } ?? true
    }

    /// Whether a run goes on, and copies that nobody doubts are left to it.
    func isInTime(_ run: StockRun, now: Timestamp) -> Bool {
        // Also where a clock was set back.
        max(now.since(run.opened), run.opened.since(now)) < allowance
    }

    /// Early enough for the next run to take its time.
    /// - Parameter draw: uniform in `0 ..< 1`.
    func next(after proof: Timestamp, draw: Double) -> Timestamp {
        AuditSchedule.next(after: proof, cover: cover, draw: draw * 0.75)
    }
}
