import QuloudCore

/// The wording of times at which something has happened. One that lies in the future is not known.
extension TimeText {
    var moment: Timestamp { Timestamp(milliseconds: now) }

    func isPast(_ time: Int64) -> Bool { Timestamp(milliseconds: time).ifPast(at: moment) != nil }

    func isWithin(_ limit: Duration, _ time: Int64) -> Bool {
        Timestamp(milliseconds: time).isWithin(limit, before: moment)
    }

    /// For sentences: "3 hours ago", "at an unknown time".
    func ago(_ time: Int64) -> String { isPast(time) ? words(min(time, now)) : "at an unknown time" }

    /// For tables: "3 h ago", "unknown"; "never" for nil.
    func shortAgo(_ time: Int64?) -> String {
        guard let time else { return "never" }
        return isPast(time) ? relative(min(time, now)) : "unknown"
    }

    /// Follows "the last backup".
    func age(ofBackup time: Int64) -> String {
        isPast(time)
            ? "was \(ago(time)) (\(date(time)))"
            : "is dated in the future (\(date(time))), so its age is unknown"
    }
}
