import Synchronization

/// Knows when the current outage of the broker began, so that the calls of an operation share one timeout.
package final class OutageClock: Sendable {
    private struct State {
        var since: Duration?
        var lastRefusal = Duration.zero
        var lastSuccess = Duration.zero
    }

    /// After a longer gap between attempts, nothing says that it is still the same outage. Waiting calls retry sooner.
    private static let gapMax: Duration = .seconds(3)
    /// How long a connection takes to notice silence.
    private static let noticing: Duration = .seconds(15)
    /// A dead connection fails sooner, so an attempt that took longer may have met a second outage.
    static let longAttempt = noticing * 4

    private let state = Mutex(State())

    package init() {}

    /// How many outages of one upload are timed separately. The upload itself may be what breaks the connection.
    static func interruptionsMax(_ patience: Duration) -> Int { Int(patience / noticing) }

    func succeeded(at now: Duration) {
        state.withLock { state in
            state.since = nil
            state.lastSuccess = now
        }
    }

    /// Notes that an attempt failed. The broker may have been silent for as long as the attempt took.
    /// - Returns: when the outage began.
    func refused(attemptFrom start: Duration, at now: Duration, patience: Duration) -> Duration {
        // A call that had merely been waiting for a slow node keeps at least a quarter of its patience.
        let earliest = max(start, now - min(Self.noticing, patience * 3 / 4))
        return state.withLock { state in
            let ongoing: Duration? = start - state.lastRefusal <= Self.gapMax ? state.since : nil
            let since = ongoing ?? max(earliest, state.lastSuccess)
            state.since = since
            state.lastRefusal = now
            return since
        }
    }
}
