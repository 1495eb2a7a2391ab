import Synchronization

/// Lets bytes pass at a rate, in the order in which they come; whoever is too early waits.
package final class RateLimit: Sendable {
    private struct Debt {
        /// Let through ahead of the rate.
        var bytes = 0.0
        var since = Duration.zero
    }

    private let time: any TimeSource
    package let rate: @Sendable () -> Double?
    private let debt = Mutex(Debt())
    private let turn = AsyncLock()

    /// A new rate applies to those who wait within this time.
    private static let longestSleep: Duration = .seconds(1)

    /// - Parameter rate: bytes in a second, now; nil for as fast as it goes.
    package init(_ time: any TimeSource, rate: @escaping @Sendable () -> Double?) {
        self.time = time
        self.rate = rate
    }

    /// Returns when `bytes` may go. If it is cancelled, they do not count.
    package func pass(_ bytes: Int) async throws {
        guard rate() != nil else { return }
        try await turn.lock()
        defer { turn.unlock() }
        while let wait = add(0) { try await time.sleep(for: min(wait, Self.longestSleep)) }
        charge(bytes)
    }

    /// For what was more than expected, or less: others wait for it, or not so long.
    package func charge(_ bytes: Int) { _ = add(bytes) }

    /// Returns how long the debt lasts at the present rate; nil if there is none.
    private func add(_ bytes: Int) -> Duration? {
        guard let rate = rate(), rate > 0 else { return nil }
        return debt.withLock { debt in
            let now = time.uptime
            let paid = (now - debt.since).inSeconds * rate
            debt = Debt(bytes: max(debt.bytes - paid, 0) + Double(bytes), since: now)
            return debt.bytes < 1 ? nil : .seconds(debt.bytes / rate)
        }
    }
}

/// Bytes that a process has sent and received, also of chunks that are not complete yet.
package struct LineTraffic: Sendable {
    package let sent: Int
    package let received: Int

    package init(sent: Int, received: Int) { (self.sent, self.received) = (sent, received) }
}

/// What a node may send and take in, for itself and for others.
package struct LinkLimits: Sendable {
    package let up: RateLimit
    package let down: RateLimit
    /// Reads how many bytes have crossed the line so far; nil where nothing counts them.
    package var traffic: (@Sendable () -> LineTraffic)?
    /// Spreads what `up` has admitted; nil where there is no real line.
    package var flow: EvenFlow?

    package init(up: RateLimit, down: RateLimit) {
        self.up = up
        self.down = down
    }

    package static func none(_ time: any TimeSource) -> LinkLimits {
        LinkLimits(up: RateLimit(time) { nil }, down: RateLimit(time) { nil })
    }
}
