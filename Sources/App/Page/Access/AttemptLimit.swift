import QuloudRuntime

/// How often a password may be tried: five times at once, and then with waits that double, up to five minutes.
struct AttemptLimit: Sendable {
    private var failures = 0
    private var last = Duration.zero

    private static let free = 5
    private static let waitMax = Duration.seconds(300)
    /// After this long without an attempt, the count starts over.
    private static let memory = Duration.seconds(3600)

    /// Counts the attempt as a failure at once, so that parallel ones gain nothing.
    /// - Returns: how long to wait first; nil if the attempt may go ahead.
    mutating func attempt(at now: Duration) -> Duration? {
        if now - last > Self.memory { failures = 0 }
        let wait = Backoff(.seconds(2), upTo: Self.waitMax).pause(after: failures - Self.free + 1)
        guard now >= last + wait else { return last + wait - now }
        (failures, last) = (failures + 1, now)
        return nil
    }

    mutating func succeeded() { failures = 0 }
}
