/// How recurring work deals with failures: it pauses for up to a minute, and logs the same failure once an hour.
package struct RetryRule {
    private var failures = 0
    private var told: (text: String, at: Duration)?

    package static let longestPause: Duration = .seconds(60)
    private static let reminder: Duration = .seconds(3600)

    package init() {}

    package mutating func succeeded() { self = RetryRule() }

    /// True when the failure is to be logged.
    package mutating func failed(_ text: String, at now: Duration) -> Bool {
        failures += 1
        if let told, told.text == text, now - told.at < Self.reminder { return false }
        told = (text, now)
        return true
    }

    /// - Parameter usual: the pause between successes.
    package func pause(usual: Duration) -> Duration {
        max(usual, Backoff(usual * 2, upTo: Self.longestPause).pause(after: failures))
    }
}
