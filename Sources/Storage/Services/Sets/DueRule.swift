import QuloudCore
import QuloudRuntime

/// When a set is to be backed up by itself: what was missed is made up for once, and what failed is tried again, less and less often.
package struct DueRule: Sendable, Equatable {
    /// Since when this process knows the set: one that has no snapshot is due at once.
    package var newest: Timestamp?
    package var failures = 0
    package var lastFailure: Timestamp?

    package static let firstRetry: Duration = .seconds(300)
    package static let longestRetry: Duration = .seconds(3600)

    package func next(_ schedule: Schedule, now: Timestamp) -> Timestamp {
        // A snapshot from the future would put the next one off for as long as the clock was wrong.
        let due = newest.map { schedule.next(after: min($0, now)) } ?? now
        guard failures > 0, let lastFailure else { return due }
        let pause = Backoff(Self.firstRetry, upTo: Self.longestRetry).pause(after: failures)
        return max(due, min(lastFailure, now).advanced(by: pause))
    }
}
