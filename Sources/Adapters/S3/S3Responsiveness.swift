import QuloudCore
import Synchronization

/// Whether a service answers, as all requests of one client see it. They share one deadline, so that a hundred
/// requests to a service that is down do not wait for a minute each.
final class S3Responsiveness: Sendable {
    private struct State {
        var answeredAt = Duration.zero
        var busySince: Duration?
    }

    /// As `StoreMedium.delay`.
    let delay = Latest<BlobStoreError?>(nil)
    private let settings: S3Settings
    private let time: any TimeSource
    private let state = Mutex(State())

    /// Longer than for a disk, because one pack takes a while on a slow line.
    private static let silenceMax: Duration = .seconds(10)

    init(_ settings: S3Settings, time: any TimeSource) { (self.settings, self.time) = (settings, time) }

    func noteAnswer() {
        state.withLock { state in
            state = State(answeredAt: time.uptime)
            if delay.value != nil { delay.set(nil) }
        }
    }

    /// A stalled upload cannot be told from a slow one for minutes. Reporting it has the owner send a small request.
    func noteWaiting(since start: Duration) {
        state.withLock { state in
            guard time.uptime - max(start, state.answeredAt) >= Self.silenceMax, delay.value == nil else { return }
            delay.set(BlobStoreError(.absent, "\(settings.address) is slow to respond", cause: .busy))
        }
    }

    /// The pause before the next attempt of a request that began at `start`; nil means giving up.
    func pause(after fault: S3Fault, attempt: Int, start: Duration, retryAfter: Duration?, _ explanation: String)
        -> Duration?
    {
        let draw = Double.random(in: 0..<1)
        guard fault.isBusy, settings.busyFor > .zero else {
            return settings.pause(
                afterAttempt: attempt, elapsed: time.uptime - start, retryAfter: retryAfter, draw: draw)
        }
        return state.withLock { state in
            let since = state.busySince ?? max(start, state.answeredAt)
            state.busySince = since
            let elapsed = time.uptime - min(start, since)
            let pause = settings.pauseWhileBusy(
                afterAttempt: attempt, elapsed: elapsed, retryAfter: retryAfter, draw: draw)
            // Services throttle single requests all the time.
            guard elapsed >= MediumDeadline.busy else { return pause }
            let cause: BlobStoreError.Cause = pause == nil ? .unresponsive : .busy
            if delay.value?.cause != cause {
                delay.set(BlobStoreError(.absent, "\(settings.address): \(explanation)", cause: cause))
            }
            return pause
        }
    }
}
