import Glibc

/// Points in time as people read them. Times are milliseconds since 1970-01-01 UTC.
package struct TimeText: Sendable {
    /// What "ago" counts from.
    package let now: Int64
    /// Else the time zone of this machine.
    package var isUTC = false

    package init(now: Int64, isUTC: Bool = false) {
        self.now = now
        self.isUTC = isUTC
    }

    package static var current: Self {
        // In seconds: the module that `timespec` belongs to differs between debug and release builds.
        Self(now: Int64(time(nil)) * 1000)
    }

    /// "2026-01-31 14:05"
    package func date(_ time: Int64) -> String { parts(of: time).map(Self.minute) ?? "–" }

    /// "2026-01-31 14:05:09"
    package func second(_ time: Int64) -> String {
        parts(of: time).map { "\(Self.minute($0)):\(Self.two($0.tm_sec))" } ?? "–"
    }

    private func parts(of time: Int64) -> tm? {
        // Rounded down, also before 1970.
        var seconds = time_t(time >= 0 ? time / 1000 : -((999 - max(time, .min + 1000)) / 1000))
        var parts = tm()
        return (isUTC ? gmtime_r(&seconds, &parts) : localtime_r(&seconds, &parts)) != nil ? parts : nil
    }

    private static func minute(_ parts: tm) -> String {
        let day = "\(Int(parts.tm_year) + 1900)-\(two(parts.tm_mon + 1))-\(two(parts.tm_mday))"
        return "\(day) \(two(parts.tm_hour)):\(two(parts.tm_min))"
    }

    /// "3 h ago", "in 2 d", "now"; "never" for nil.
    package func relative(_ time: Int64?) -> String {
        guard let time else { return "never" }
        let (difference, overflow) = now.subtractingReportingOverflow(time)
        guard !overflow else { return "–" }
        let seconds = difference.magnitude / 1000
        guard seconds > 0 else { return "now" }
        let text = Self.largest(seconds)
        return difference > 0 ? "\(text) ago" : "in \(text)"
    }

    /// For sentences: "3 hours ago", "in 2 days", "just now"; "never" for nil.
    package func words(_ time: Int64?) -> String {
        guard let time else { return "never" }
        let (difference, overflow) = now.subtractingReportingOverflow(time)
        guard !overflow else { return "–" }
        let seconds = difference.magnitude / 1000
        let text =
            switch seconds {
            case ..<60: ""
            case ..<3600: HumanText.count(Int(seconds / 60), "minute")
            case ..<172_800: HumanText.count(Int(seconds / 3600), "hour")
            default: HumanText.count(Int(seconds / 86_400), "day")
            }
        guard !text.isEmpty else { return difference >= 0 ? "just now" : "in a moment" }
        return difference > 0 ? "\(text) ago" : "in \(text)"
    }

    private static func largest(_ seconds: UInt64) -> String {
        switch seconds {
        case ..<60: "\(seconds) s"
        case ..<3600: "\(seconds / 60) min"
        case ..<172_800: "\(seconds / 3600) h"
        default: "\(HumanText.number(Int(seconds / 86_400))) d"
        }
    }

    private static func two(_ number: Int32) -> String { number < 10 ? "0\(number)" : "\(number)" }
}
