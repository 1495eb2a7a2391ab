import QuloudCrypto

/// An event on a member's connection that may mean that its roster is out of date.
package enum HostNews: Sendable, Equatable {
    /// The member receives pushes from now on, and may have missed some.
    case connected
    case lost
    /// Unverified: any holder can publish to a member's inbox.
    case pushed([UInt8])
}

/// Decides when a member next asks the broker host for the roster. Times are uptimes.
///
/// A pushed roster is only a reason to ask. A host that was recovered, or restored from a copy, must see the member's
/// roster before the member may take missing nodes for retired.
package struct RosterSchedule: Sendable {
    package enum Outcome: Sendable, Equatable {
        case unanswered
        case answered(hostPushes: Bool)
    }

    package private(set) var due: Duration
    /// The pushes that have caused a request, so that a replay causes no other.
    private var followed: Set<RosterNotice> = []

    private static let retryPause: Duration = .seconds(3)
    private static let pauseAfterNoise: Duration = .seconds(60)
    private static let pollingPause: Duration = .seconds(300)
    private static let pushingPause: Duration = .seconds(6 * 3600)

    package init(at now: Duration) { due = now + Self.retryPause }

    package mutating func asked(_ outcome: Outcome, at now: Duration) {
        switch outcome {
        case .unanswered: due = now + Self.retryPause
        case .answered(let hostPushes): due = now + (hostPushes ? Self.pushingPause : Self.pollingPause)
        }
    }

    package mutating func heard(_ news: HostNews, knowing known: Roster?, by fabricKey: Bytes32, at now: Duration) {
        switch news {
        case .connected: due = min(due, now)
        case .lost: due = min(due, now + Self.retryPause)
        case .pushed(let bytes):
            // A flood of forged or old rosters may have crowded out a real one.
            due = min(due, now + Self.pauseAfterNoise)
            guard let version = RosterNotice(pushed: bytes, by: fabricKey) else { return }
            let isNewer = known.map { version.isNewer(than: RosterNotice($0)) } ?? true
            if isNewer, followed.insert(version).inserted { due = min(due, now) }
        }
    }
}
