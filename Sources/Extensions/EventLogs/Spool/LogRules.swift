import QuloudCore

/// When events that wait go to holders, and for how long this machine keeps what holders have.
package struct LogRules: Sendable, Equatable {
    /// A batch is due with so many events, so many bytes of them, or when the first one has waited for so long.
    package var events = 100
    package var bytes = 512 << 10
    /// With the longest event beside it there is room for no more in a chunk.
    package static let bytesMax = 640 << 10
    package var after: Duration = .seconds(300)
    /// Everything that waits goes together, and not more often than this after the first heads.
    package var pause: Duration = .seconds(60)
    /// What holders have stays here for so long, as far as there is room.
    package var keepFor: Duration = .seconds(30 * 86_400)
    package var keepMax = 1 << 30

    package init() {}

    /// Each time there is a new head, which every later list of snapshots remembers: a log that is written to all the time must not make them grow
    /// without end. After a year of it there is one in half an hour.
    /// - Parameter heads: how many there were so far.
    package func pause(after heads: UInt64) -> Duration { pause * (1 + Double(heads) / 1000) }

    package func isDue(_ log: SpooledLog, now: Timestamp) -> Bool {
        guard let first = log.waitsSince else { return false }
        // A clock that was put back must not hold up what waits.
        let waited = now.since(first)
        return log.waiting >= events || log.waitingBytes >= bytes || waited >= after || waited < .zero
    }
}
