/// When a disk is looked at, and when what it said last has to do, so that it can sleep: pure.
package struct SleepRule: Sendable {
    /// No disk spins down so soon after it was used, and some file systems take a while to show what was freed.
    package static let awakeFor: Duration = .seconds(60)

    private var stamp: Int?
    private var day: Timestamp?
    private var awakeUntil = Duration.zero

    package init() {}

    /// Something needs the disk anyway.
    package mutating func wake(at uptime: Duration) { awakeUntil = uptime + Self.awakeFor }

    /// True for a while after any activity, and after the daily hour has begun or was missed.
    /// - Parameters:
    ///   - stamp: from `SleepingDisk`.
    ///   - hour: without one, no time is set aside for disks to sleep.
    package mutating func mayLook(stamp: Int?, hour: DailyHour?, now: Timestamp, uptime: Duration) -> Bool {
        guard let stamp, let hour else { return true }
        let day = hour.lastStart(by: now)
        if stamp != self.stamp || day != self.day { wake(at: uptime) }
        (self.stamp, self.day) = (stamp, day)
        return uptime < awakeUntil
    }
}
