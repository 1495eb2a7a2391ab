/// Pauses between retries, which double up to a limit.
package struct Backoff: Sendable {
    private let first: Duration
    private let longest: Duration
    private var failures = 0

    package init(_ first: Duration, upTo longest: Duration) {
        self.first = first
        self.longest = longest
    }

    /// - Parameter failures: in a row; there is no pause without one.
    package func pause(after failures: Int) -> Duration {
        failures > 0 ? min(first * (1 << min(failures - 1, 30)), longest) : .zero
    }

    /// Counts a failure, and returns the pause after it.
    package mutating func next() -> Duration {
        failures += 1
        return pause(after: failures)
    }

    package mutating func reset() { failures = 0 }
}
