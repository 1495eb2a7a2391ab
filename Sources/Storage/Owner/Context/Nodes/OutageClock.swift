import Synchronization

/// Knows when the current outage of the broker began, so that the calls of an operation share one timeout.
final class OutageClock: Sendable {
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
    let patience: Duration

    init(patience: Duration) { self.patience = patience }

    /// A call that had merely been waiting for a slow node keeps at least a quarter of `patience`.
    private var unnoticedMax: Duration { min(Self.noticing, patience * 3 / 4) }

    /// How many outages of one upload are timed separately. The upload itself may be what breaks the connection.
    var interruptionsMax: Int { Int(patience / Self.noticing) }

    func succeeded(at now: Duration) {
        state.withLock { state in
            state.since = nil
            state.lastSuccess = now
        }
    }

    /// Notes that an attempt failed. The broker may have been silent for as long as the attempt took.
    /// - Returns: when the outage began.
    func refused(attemptFrom start: Duration, at now: Duration) -> Duration {
        let earliest = max(start, now - unnoticedMax)
        return state.withLock { state in
            let ongoing: Duration? = start - state.lastRefusal <= Self.gapMax ? state.since : nil
            let since = ongoing ?? max(earliest, state.lastSuccess)
            state.since = since
            state.lastRefusal = now
            return since
        }
    }
}
