/// How work that goes on by itself deals with its failures: it is tried less and less often, up to once a minute, and the log is told of the
/// same failure once an hour.
struct RetryRule {
    private var failures = 0
    private var told: (text: String, at: Duration)?

    static let longestPause: Duration = .seconds(60)
    private static let reminder: Duration = .seconds(3600)

    mutating func succeeded() { self = RetryRule() }

    /// True when the failure is to be logged.
    mutating func failed(_ text: String, at now: Duration) -> Bool {
        failures += 1
        if let told, told.text == text, now - told.at < Self.reminder { return false }
        told = (text, now)
        return true
    }

    /// - Parameter usual: the pause between successes.
    func pause(usual: Duration) -> Duration {
        max(usual, min(usual * (1 << min(failures, 8)), Self.longestPause))
    }
}
