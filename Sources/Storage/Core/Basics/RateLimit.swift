import Synchronization

/// Lets bytes pass at a rate, in the order in which they come; whoever is too early waits.
package final class RateLimit: Sendable {
    private let time: any TimeSource
    package let rate: @Sendable () -> Double?
    /// When all that was let through has passed.
    private let free = Mutex(Duration.zero)

    /// - Parameter rate: bytes in a second, now; nil for as fast as it goes.
    package init(_ time: any TimeSource, rate: @escaping @Sendable () -> Double?) {
        self.time = time
        self.rate = rate
    }

    /// Returns when `bytes` may go.
    package func pass(_ bytes: Int) async throws {
        let now = time.uptime
        if let start = take(bytes, now), start > now { try await time.sleep(for: start - now) }
    }

    /// For what was more than expected, or less: others wait for it, or not so long.
    package func charge(_ bytes: Int) { _ = take(bytes, time.uptime) }

    /// When it is the turn of these bytes.
    private func take(_ bytes: Int, _ now: Duration) -> Duration? {
        guard let rate = rate(), rate > 0 else { return nil }
        return free.withLock { free in
            let start = max(free, now)
            free = start + .microseconds(Int64(Double(bytes) / rate * 1_000_000))
            return start
        }
    }
}

/// What a node may send and take in, for itself and for others.
package struct LinkLimits: Sendable {
    package let up: RateLimit
    package let down: RateLimit

    package init(up: RateLimit, down: RateLimit) {
        self.up = up
        self.down = down
    }

    package static func none(_ time: any TimeSource) -> LinkLimits {
        LinkLimits(up: RateLimit(time) { nil }, down: RateLimit(time) { nil })
    }
}
