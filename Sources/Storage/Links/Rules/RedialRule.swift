import QuloudRuntime

/// When a peer without a link is tried again.
package struct RedialRule: Sendable, Equatable {
    /// After so many attempts in a row, only work that needs the peer makes another.
    package static let attemptsMax = 32
    /// A link that ends sooner counts as a failure, or one that breaks at once would be redialled without pause.
    static let steady: Duration = .seconds(60)

    package private(set) var failures = 0
    private var last: Duration = .zero

    package init() {}

    package mutating func failed(at now: Duration) { (failures, last) = (failures + 1, now) }

    package mutating func linkEnded(after age: Duration, at now: Duration) {
        if age >= Self.steady { self = RedialRule() } else { failed(at: now) }
    }

    /// When to try for no other reason than that there was a link before; nil for never.
    package var nextIdleAttempt: Duration? { failures < Self.attemptsMax ? next(pauseMax: .seconds(3600)) : nil }

    /// The same while the broker is away, when a peer that needs this node has no way to say so.
    package var nextAttemptWithoutRelay: Duration { next(pauseMax: .seconds(60)) }

    /// Whether work that needs the peer may cause an attempt.
    package func allowsAttempt(at now: Duration, isRelayAway: Bool) -> Bool {
        now >= next(pauseMax: isRelayAway ? .seconds(15) : .seconds(600))
    }

    private func next(pauseMax: Duration) -> Duration {
        failures == 0 ? .zero : last + Backoff(.seconds(2), upTo: pauseMax).pause(after: failures)
    }
}
