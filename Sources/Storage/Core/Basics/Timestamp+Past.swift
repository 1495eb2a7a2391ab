/// A stored time of something that has happened may lie in the future: the clock was ahead then, or is behind now. Such
/// a time says nothing, so it counts as missing. Clamping it to `now` is no cure, because it then stays "just now" for
/// as long as the clock was wrong.
extension Timestamp {
    /// This time, or nil if it lies further ahead than clocks may differ. Never later than `now`.
    package func ifPast(at now: Timestamp) -> Timestamp? {
        since(now) > Limits.clockSkew ? nil : min(self, now)
    }

    /// How long ago this was; nil if it lies in the future.
    package func age(at now: Timestamp) -> Duration? { ifPast(at: now).map(now.since) }

    /// Whether this is known to be less than `limit` ago. Work is due, and an alarm is raised, unless it is.
    package func isWithin(_ limit: Duration, before now: Timestamp) -> Bool {
        age(at: now).map { $0 < limit } ?? false
    }
}
