import QuloudCore
import QuloudServices

/// Counts the connections that the broker's port has had no room for.
struct CrowdTally: Sendable {
    /// Events with less than `memory` between them.
    private struct Streak {
        private var count = 0
        private var last = Duration.zero

        func count(at now: Duration) -> Int { now - last < CrowdTally.memory ? count : 0 }

        mutating func add(at now: Duration) {
            count = count(at: now) + 1
            last = now
        }
    }

    static let memory: Duration = .seconds(600)

    private var turnedAway = Streak()
    private var displaced = Streak()
    private var source: IPAddress?

    /// - Parameter dropped: nil for a newcomer that was not let in.
    mutating func note(_ dropped: Occupant?, at now: Duration) {
        if report(at: now) == nil { source = nil }
        guard let dropped else { return turnedAway.add(at: now) }
        if dropped.standing == .unknown { turnedAway.add(at: now) } else { displaced.add(at: now) }
        // A stranger's address is not for the log.
        if dropped.standing != .stranger { source = dropped.source }
    }

    func report(at now: Duration) -> BrokerCrowd? {
        let crowd = BrokerCrowd(
            turnedAway: turnedAway.count(at: now), displaced: displaced.count(at: now), source: source?.description)
        return crowd.turnedAway + crowd.displaced > 0 ? crowd : nil
    }
}
