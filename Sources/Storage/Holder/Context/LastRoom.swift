import QuloudCore
import Synchronization

/// The free space that a holder's disk had when it was last measured.
final class LastRoom: Sendable {
    private let state = Mutex<(rule: SleepRule, freeBytes: Int64?)>((SleepRule(), nil))

    /// - Parameter freeBytes: nil while the disk has not told.
    func keep(_ freeBytes: Int64?) { state.withLock { $0.freeBytes = freeBytes } }

    /// Nil if the disk may be asked.
    func freeBytes(whileAsleep disk: any SleepingDisk, hour: DailyHour?, _ time: any TimeSource) async -> Int64? {
        let stamp = await disk.activityStamp()
        return state.withLock { state in
            let mayLook = state.rule.mayLook(stamp: stamp, hour: hour, now: time.now, uptime: time.uptime)
            return mayLook ? nil : state.freeBytes
        }
    }
}
