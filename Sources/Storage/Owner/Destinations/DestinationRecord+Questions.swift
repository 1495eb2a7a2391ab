import QuloudCore
import QuloudRuntime

/// The three meanings of "do its replicas count?".
package enum ReplicaPurpose: CaseIterable, Sendable {
    /// Towards the replication factor, so that no other replica has to be made.
    case repair
    /// Towards "this can be restored now".
    case restore
    /// A backup may refer to them without storing the content again.
    case deduplication
}

/// The answers. Moments are uptimes.
extension DestinationRecord {
    /// - Parameter isOverdue: an own store has not caught up within its `away_max`.
    package func replicasCount(for purpose: ReplicaPurpose, isOverdue: Bool = false) -> Bool {
        guard !kind.isPeer else {
            // A request that timed out proves nothing. Only the checks that the catalog saves do.
            let isOffline = hasSavedSilence || isIncompatible || isStoreUnusable
            return !isRemoved && (purpose != .restore || !isOffline)
        }
        switch purpose {
        case .repair: return role == .counted && state != .emptied
        case .restore: return state == .away ? !isOverdue : mayRead
        // A replica on a disk that is away cannot be passed on to the one that is here.
        case .deduplication: return mayRead && reachability.value != .unchecked && reachability.value != .opening
        }
    }

    /// Whether a request is likely to be answered. One that is not may still be asked as a last resort.
    package var mayRead: Bool {
        switch state {
        case .ready, .busy, .full, .readOnly: true
        case .away, .unresponsive, .emptied, .refused: false
        }
    }

    package var answersPromptly: Bool { mayRead && state != .busy }

    /// Whether a write is worth trying. It is for a full or failing destination, which may have recovered.
    package var mayWrite: Bool { mayRead && role != nil && writability.value != .readOnly }

    /// The pause before a busy destination is asked again; nil once its deadline has passed. All requests share that
    /// deadline, so a broken destination costs the wait once.
    package func busyPause(at now: Duration) -> Duration? {
        let waited = now - (busySpell?.since ?? now)
        guard waited < kind.busyDeadline else { return nil }
        return min(max(waited / 2, .seconds(1)), .seconds(8), kind.busyDeadline - waited)
    }

    package func hasMissedCheck(since moment: Duration) -> Bool { missedAt.map { $0 > moment } ?? false }

    package func isExcused(at now: Duration) -> Bool { excusedUntil > now }

    /// A holder that missed the greeting does not say when it is full, so it is repeated soon. The pause doubles, or a
    /// slow line would hold up every backup.
    private static let greetingBackoff = Backoff(.seconds(10), upTo: .seconds(3600))
    /// An announcement spends some time on the way, and counts whole seconds.
    private static let announcementSlack: Duration = .seconds(5)

    func needsGreeting(after announcement: Announcement, at now: Duration) -> Bool {
        guard let last = greeting, last.version == announcement.version else { return true }
        // In doubt it has: a second greeting costs one request.
        let hasRestarted = announcement.uptime < now - last.at + Self.announcementSlack
        guard last.misses > 0, !hasRestarted else { return hasRestarted }
        return now - last.at > Self.greetingBackoff.pause(after: last.misses)
    }
}
