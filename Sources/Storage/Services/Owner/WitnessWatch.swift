import QuloudCore
import Synchronization

/// When the log was shown to the witnesses last, and what was shown.
package final class WitnessWatch: Sendable {
    private let last = Mutex<(text: [UInt8], at: Duration)?>(nil)
    private static let atLeastEvery: Duration = .seconds(3600)

    /// Whether they are to see it: it grew, or it was compared too long ago.
    func isDue(_ newest: SignedNote, at uptime: Duration, isQuietTime: Bool = false) -> Bool {
        guard let last = last.withLock(\.self) else { return true }
        return last.text != newest.text || uptime - last.at >= (isQuietTime ? DailyHour.overdue : Self.atLeastEvery)
    }

    func note(_ newest: SignedNote, at uptime: Duration) { last.withLock { $0 = (newest.text, uptime) } }
}
