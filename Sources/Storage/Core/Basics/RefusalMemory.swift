import Synchronization

/// Spares a peer that has said no from being asked again and again. The pause is half as long as the refusal has
/// lasted, so a peer that changes its mind early is heard early.
package final class RefusalMemory<Refusal: Sendable>: Sendable {
    private struct Streak {
        var refusal: Refusal
        let since: Duration
        var next: Duration
    }

    /// A broker that reloads its logins, or whose host has just been recovered, refuses valid ones for a moment.
    private static var grace: Duration { .seconds(10) }
    private static var pauseMax: Duration { .seconds(900) }

    private let time: any TimeSource
    private let streak = Mutex<Streak?>(nil)

    package init(_ time: any TimeSource) { self.time = time }

    /// The refusal that still stands. nil lets the caller ask, and it then tells the outcome to `note`.
    package func standing() -> Refusal? {
        let now = time.uptime
        return streak.withLock { streak in
            guard let known = streak, now - known.since >= Self.grace else { return nil }
            guard now >= known.next else { return known.refusal }
            // The other callers wait for this one's outcome.
            streak?.next = now + min((now - known.since) / 2, Self.pauseMax)
            return nil
        }
    }

    /// - Parameter refusal: nil for any other outcome, or when there is a reason to expect one.
    package func note(_ refusal: Refusal?) {
        let now = time.uptime
        streak.withLock { streak in
            streak = refusal.map { Streak(refusal: $0, since: streak?.since ?? now, next: streak?.next ?? now) }
        }
    }
}
