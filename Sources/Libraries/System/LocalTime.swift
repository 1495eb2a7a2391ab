import Glibc

/// A moment as a clock on the wall shows it, in the time zone of this machine.
package struct LocalTime: Sendable, Equatable {
    package let year: Int
    /// 1 to 12.
    package let month: Int
    package let day: Int
    package let hour: Int
    package let minute: Int
    /// 0 is Sunday.
    package let weekday: Int

    /// - Parameter seconds: since 1970-01-01 UTC.
    package init(seconds: Int64) {
        var (moment, parts) = (time_t(seconds), tm())
        localtime_r(&moment, &parts)
        self.init(parts)
    }

    private init(_ parts: tm) {
        year = Int(parts.tm_year) + 1900
        month = Int(parts.tm_mon) + 1
        day = Int(parts.tm_mday)
        hour = Int(parts.tm_hour)
        minute = Int(parts.tm_min)
        weekday = Int(parts.tm_wday)
    }

    /// Midday of the day that comes so many days later.
    package func adding(days: Int) -> LocalTime {
        LocalTime(seconds: Self.seconds(year: year, month: month, day: day + days, hour: 12, minute: 0))
    }

    /// Since 1970-01-01 UTC. A time that a change of the clocks leaves out is an hour off, one that comes twice is taken once. Days
    /// and months may be too many: the 32nd of January is the first of February.
    package static func seconds(year: Int, month: Int, day: Int, hour: Int, minute: Int) -> Int64 {
        var parts = tm()
        parts.tm_year = Int32(clamping: year - 1900)
        parts.tm_mon = Int32(clamping: month - 1)
        parts.tm_mday = Int32(clamping: day)
        parts.tm_hour = Int32(clamping: hour)
        parts.tm_min = Int32(clamping: minute)
        parts.tm_isdst = -1
        return Int64(mktime(&parts))
    }
}
