import QuloudCore
import Synchronization

/// Whether a service answers, as all requests of one client see it. They share one deadline, so that a hundred
/// requests to a service that is down do not wait for a minute each.
final class Responsiveness: Sendable {
    private struct State {
        var answeredAt = Duration.zero
        var busySince: Duration?
    }

    /// As `StoreMedium.delay`.
    let delay = Latest<BlobStoreError?>(nil)
    private let place: String
    private let time: any TimeSource
    private let state = Mutex(State())

    private static let pauseMax: Duration = .seconds(4)
    /// Longer than for a disk, because one pack takes a while on a slow line.
    private static let silenceMax: Duration = .seconds(10)

    init(of place: String, time: any TimeSource) { (self.place, self.time) = (place, time) }

    func noteAnswer() {
        state.withLock { state in
            state = State(answeredAt: time.uptime)
            if delay.value != nil { delay.set(nil) }
        }
    }

    /// An upload may be slow, or the service silent. Reporting the wait has the owner send a small request.
    func noteWaiting(since start: Duration) {
        state.withLock { state in
            guard time.uptime - max(start, state.answeredAt) >= Self.silenceMax, delay.value == nil else { return }
            delay.set(BlobStoreError(.absent, "\(place) is slow to respond", cause: .busy))
        }
    }

    /// The pause before the next attempt of a request that began at `start`, and has found the service busy. There is a
    /// last attempt at the deadline; nil means giving up.
    func pause(within deadline: Duration, attempt: Int, start: Duration, retryAfter: Duration?, _ explanation: String)
        -> Duration?
    {
        let growing = min(.milliseconds(25 << min(attempt, 10)), Self.pauseMax) * Double.random(in: 1..<2)
        return state.withLock { state in
            let since = state.busySince ?? max(start, state.answeredAt)
            state.busySince = since
            let elapsed = time.uptime - min(start, since)
            let pause = elapsed < deadline ? min(max(retryAfter ?? .zero, growing), deadline - elapsed) : nil
            // Services throttle single requests all the time.
            guard elapsed >= MediumDeadline.busy else { return pause }
            let cause: BlobStoreError.Cause = pause == nil ? .unresponsive : .busy
            if delay.value?.cause != cause {
                delay.set(BlobStoreError(.absent, "\(place): \(explanation)", cause: cause))
            }
            return pause
        }
    }
}
