import QuloudCore

/// Whether the newest complete backup is as recent as promised.
package enum Recency: Sendable, Equatable {
    case current
    /// The first backup, or one that is not yet a day overdue, is advancing.
    case underWay
    case late
    /// The newest backup is dated in the future, so it may be of any age.
    case undated

    package var isAlarming: Bool { self == .late || self == .undated }
}

/// The one place that decides whether a backup is recent enough.
///
/// It goes by what has happened: when the last complete backup was made, and when the next one last advanced. It is not
/// told why a backup is missing, because no reason makes an old backup newer.
package enum RecencyRule {
    package enum Promise: Sendable {
        /// - Parameter dueAt: the first time of the schedule after the newest backup.
        case schedule(dueAt: Timestamp)
        /// Something outside the node runs the backups. Without a known rhythm, `usualGap` is nil.
        case habit(usualGap: Duration?)
    }

    /// How long a backup may be overdue, and how long a running one may stand still.
    package static let grace: Duration = .seconds(2 * 3600)
    /// How long a backup may be overdue while it advances. A first backup has no such limit.
    package static let graceWhileAdvancing = day
    private static let day: Duration = .seconds(86_400)

    /// - Parameter idle: the time since the next backup last advanced; nil if none is under way.
    package static func judge(_ promise: Promise, newest: Timestamp?, idle: Duration? = nil, now: Timestamp) -> Recency
    {
        guard let newest else { return isAdvancing(idle) ? .underWay : .late }
        guard newest.ifPast(at: now) != nil else { return .undated }
        guard now > deadline(promise, after: newest) else { return .current }
        guard case .schedule(let dueAt) = promise, isAdvancing(idle) else { return .late }
        return now.since(dueAt) <= graceWhileAdvancing ? .underWay : .late
    }

    package static func isAdvancing(_ idle: Duration?) -> Bool { idle.map { $0 <= grace } ?? false }

    /// When the backup that follows `newest` is late.
    static func deadline(_ promise: Promise, after newest: Timestamp) -> Timestamp {
        switch promise {
        case .schedule(let dueAt): dueAt.advanced(by: grace)
        case .habit(let gap): newest.advanced(by: limit(usualGap: gap))
        }
    }

    /// Three missed backups, but at least two days; and no more than five weeks, unless the rhythm is slower.
    private static func limit(usualGap gap: Duration?) -> Duration {
        guard let gap else { return day * 35 }
        return min(max(day * 2, gap * 3), max(day * 35, gap * 1.2))
    }
}

extension SetReport {
    /// nil for a set without a schedule, which goes by its habit as folders do.
    package func recency(at now: Timestamp) -> Recency? {
        guard schedule != nil else { return nil }
        let due = dueAt.map(Timestamp.init(milliseconds:)) ?? now
        let newest = snapshots == 0 ? nil : lastAt.map(Timestamp.init(milliseconds:)) ?? now
        return RecencyRule.judge(.schedule(dueAt: due), newest: newest, idle: idle, now: now)
    }

    /// A daemon of an earlier release says only that the backup runs.
    package var idle: Duration? { idleSeconds.map(Duration.init(span:)) ?? (isRunning ? .zero : nil) }
}

extension Recoverability.Source {
    /// nil if a schedule runs it, or if no further backup is expected.
    package func recency(at now: Timestamp) -> Recency? {
        guard overdueAt != nil else { return nil }
        let gap = usualGapSeconds.map(Duration.init(span:))
        return RecencyRule.judge(.habit(usualGap: gap), newest: Timestamp(milliseconds: lastAt), now: now)
    }
}

extension Duration {
    /// A report's number may be anything.
    init(span seconds: Double) { self = .seconds(seconds.isNaN ? 0 : min(max(seconds, 0), 1e12)) }
}
