import QuloudCore

/// Decides when a holder looks at the shared queues, which are empty unless an upload is stalled.
///
/// Owners of every version give notice without meaning to. Whenever they repeat store requests, they first send
/// `announce` to all holders, unless they did so within the last ten seconds. An idle owner sends it every ten minutes.
package struct LaneSchedule: Sendable {
    /// Shorter gaps between an owner's requests belong to one search for holders.
    private static let retryGaps: ClosedRange<Duration> = Duration.seconds(5)...Duration.seconds(60)
    /// Up to this gap, the request came between two liveness checks and may be the first of a stall.
    private static let unscheduledGapMax: Duration = .seconds(570)
    private static let busyPause: Duration = .seconds(2)
    /// With its jitter, this stays below the 15 minutes for which a store request is valid.
    private static let idlePause: Duration = .seconds(450)
    /// A stalled owner repeats `announce` sooner than this.
    private static let alertTime: Duration = .seconds(30)
    /// On a broker without logins, ids cost nothing.
    private static let ownersMax = 1024

    /// When the next look is due, by the holder's uptime.
    package private(set) var due = Duration.zero
    private var busyUntil = Duration.zero
    private var lastHeard: [NodeID: Duration] = [:]

    package init() {}

    /// Notes an `announce` request.
    package mutating func heard(_ owner: NodeID, at now: Duration) {
        guard let last = lastHeard.updateValue(now, forKey: owner) else {
            if lastHeard.count > Self.ownersMax { lastHeard = [owner: now] }
            return
        }
        let gap = now - last
        if Self.retryGaps.contains(gap) {
            alert(at: now)
        } else if gap > Self.retryGaps.upperBound, gap < Self.unscheduledGapMax {
            stayBusy(for: .seconds(3), from: now)
        }
    }

    /// Makes the holder look often for a while.
    package mutating func alert(at now: Duration) { stayBusy(for: Self.alertTime, from: now) }

    /// - Parameter draw: uniform in `0 ..< 1`, so that holders do not look in step.
    package mutating func looked(at now: Duration, draw: Double) {
        let pause: Duration = now < busyUntil ? Self.busyPause : Self.idlePause
        due = now + pause * (0.5 + draw)
    }

    private mutating func stayBusy(for time: Duration, from now: Duration) {
        busyUntil = max(busyUntil, now + time)
        due = min(due, now + Self.busyPause)
    }
}
