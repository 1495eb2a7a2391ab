import QuloudCore
import QuloudRuntime

/// When a set is to be backed up by itself: what was missed is made up for once, and what failed is tried again, less and less often.
package struct DueRule: Sendable, Equatable {
    /// The set's last backup. Without one, or with one that is dated in the future, the set is due at once.
    package var newest: Timestamp?
    package var failures = 0
    package var lastFailure: Timestamp?

    package static let firstRetry: Duration = .seconds(300)
    package static let longestRetry: Duration = .seconds(3600)
    /// More than the scheduler's random delay, which would put off for ever a backup that is always due just now.
    static let missed: Duration = .seconds(300)

    package func next(_ schedule: Schedule, now: Timestamp) -> Timestamp {
        let due = due(schedule, now: now)
        guard failures > 0, let failedAt = lastFailure?.ifPast(at: now) else { return due }
        let pause = Backoff(Self.firstRetry, upTo: Self.longestRetry).pause(after: failures)
        return max(due, failedAt.advanced(by: pause))
    }

    private func due(_ schedule: Schedule, now: Timestamp) -> Timestamp {
        guard let newest else { return now }
        guard newest.ifPast(at: now) != nil else { return now.advanced(by: .zero - Self.missed) }
        return schedule.next(after: newest)
    }
}
