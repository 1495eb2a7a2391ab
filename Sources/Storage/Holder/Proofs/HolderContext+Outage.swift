import QuloudCore

extension HolderContext {
    /// Whether to leave a challenge unanswered, because the bucket has been unreadable or capped for an hour.
    ///
    /// An owner writes a replica off for good after days of *busy*. The replicas of an unresponsive holder count again
    /// as soon as it proves them, which is the right outcome for an outage.
    func ignoresChallenges() -> Bool {
        guard let store = metered else { return false }
        let canProve = store.isReadable && store.budget.allows(.audit)
        return watch.challenged(at: time.uptime, canProve: canProve) > .seconds(3600)
    }
}
