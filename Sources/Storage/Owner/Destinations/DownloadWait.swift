import QuloudCore

/// How long a destination is still waited for after it has let downloads time out. It judges nobody.
///
/// A destination is *silent* from its first timeout until it returns a chunk. It is then asked only for chunks that no
/// other has returned, and all of them share one `budget`. After that, one request in each `pause` finds out whether it
/// is back. A new piece of work gets a new budget, since the line may have been bad for a minute.
///
/// Over the relay, a slow peer of unknown pace looks like a frozen one, and each repeated request makes it slower. So it
/// is *suspected* of being slow: its line is left to drain, for as long as the slowest line would need for the answers
/// that were abandoned. If it shows no sign of life by then, that is *ruled out*. All moments are uptimes.
package struct DownloadWait: Sendable, Equatable {
    /// For a destination that is not silent.
    package static let first: Duration = .seconds(8)
    /// For one that is the last resort.
    package static let second: Duration = .seconds(30)
    /// From the first request without an answer on.
    package static let budget: Duration = first + second
    package static let pause: Duration = .seconds(30)
    /// A silence that nothing has confirmed for this long is over.
    static let memory: Duration = .seconds(600)

    package enum Slowness: Sendable { case unsuspected, suspected, ruledOut }

    /// Whether to ask a destination for a chunk that no other has returned.
    package enum Retry: Sendable, Equatable {
        case within(Duration)
        /// With a new budget. If it was silent a moment ago, it must first show that it is alive.
        case afresh(ifAlive: Bool)
        /// Once, if it shows that it is alive.
        case probe
        case notNow
    }

    private var silence: DestinationRecord.Spell?
    package private(set) var slowness = Slowness.unsuspected
    /// By when the slowest line would have carried the abandoned answers.
    package private(set) var backlogEnd = Duration.zero

    package init() {}

    package static func timeOnSlowestLine(_ bytes: Int) -> Duration { .seconds(Double(bytes) / LinkPace.slowest) }

    package func isSilent(at now: Duration) -> Bool { silence.map { now - $0.latest < Self.memory } ?? false }

    func hasTimedOut(since moment: Duration) -> Bool { silence.map { $0.latest > moment } ?? false }

    /// - Parameter start: when the work began that needs the chunk.
    package func retry(at now: Duration, forWorkSince start: Duration) -> Retry {
        guard let silence, isSilent(at: now) else { return .within(Self.second) }
        let left = silence.since + Self.budget - now
        let isRecent = now - silence.latest < Self.pause
        if silence.latest <= start { return .afresh(ifAlive: isRecent && left <= .zero) }
        if left > .zero { return .within(left) }
        return isRecent ? .notNow : .probe
    }

    package enum Event: Sendable {
        /// No chunk came within this time.
        case timedOut(after: Duration)
        /// A request to a peer of unknown pace was given up, and these bytes may still be on their way.
        case abandoned(bytes: Int, askedAt: Duration)
        /// It answered a download, although not with the chunk.
        case answered
        case probed
        case restarted
        /// It had the time that the slowest line would need.
        case waitedInVain
    }

    mutating func apply(_ event: Event, at now: Duration) {
        switch event {
        case .timedOut(let waited):
            let since = isSilent(at: now) ? silence?.since : nil
            silence = .init(since: since ?? now - waited, latest: now)
        case .abandoned(let bytes, let start):
            backlogEnd = min(max(backlogEnd, start) + Self.timeOnSlowestLine(bytes), start + LinkPace.longest)
            if backlogEnd > now, slowness == .unsuspected { slowness = .suspected }
        case .answered: self = DownloadWait()
        case .probed: silence?.latest = now
        case .restarted:
            silence = .init(since: now - Self.first, latest: now)
            if slowness == .ruledOut { slowness = .unsuspected }
        case .waitedInVain:
            slowness = .ruledOut
            silence?.latest = now
        }
    }

    /// Whether it has let no download time out for a `pause`.
    func isStale(at now: Duration) -> Bool { silence.map { now - $0.latest >= Self.pause } ?? false }
}
