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

    /// This machine's time zone as it is abbreviated at that moment, such as "CET".
    package static func zone(at seconds: Int64) -> String {
        var (moment, parts) = (time_t(seconds), tm())
        localtime_r(&moment, &parts)
        return parts.tm_zone.map { String(cString: $0) } ?? "UTC"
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

    /// Since 1970-01-01 UTC; see `seconds(wall:)`. Days and months may overflow: 32 January is 1 February.
    package static func seconds(year: Int, month: Int, day: Int, hour: Int, minute: Int) -> Int64 {
        seconds(wall: wallSeconds(year: year, month: month, day: day, hour: hour, minute: minute))
    }

    /// The moment at which a clock in UTC shows this.
    package static func wallSeconds(year: Int, month: Int, day: Int, hour: Int, minute: Int) -> Int64 {
        var parts = tm()
        parts.tm_year = Int32(clamping: year - 1900)
        parts.tm_mon = Int32(clamping: month - 1)
        parts.tm_mday = Int32(clamping: day)
        parts.tm_hour = Int32(clamping: hour)
        parts.tm_min = Int32(clamping: minute)
        return Int64(timegm(&parts))
    }

    /// The first moment at which this machine's clock shows `wall`.
    package static func seconds(wall: Int64) -> Int64 { moments(wall: wall)[0] }

    /// Two moments for a time that repeats when the clocks go back, and otherwise one. A time that is skipped when they
    /// go forward moves forward with them. mktime(3) would choose by the call that came before.
    package static func moments(wall: Int64) -> [Int64] {
        tzset()
        let (before, after) = (offset(at: wall - 86_400), offset(at: wall + 86_400))
        guard before != after else { return [wall - before] }
        let shown = [before, after].filter { offset(at: wall - $0) == $0 }.map { wall - $0 }
        return shown.isEmpty ? [wall - before] : shown.sorted()
    }

    private static func offset(at seconds: Int64) -> Int64 {
        var (moment, parts) = (time_t(seconds), tm())
        localtime_r(&moment, &parts)
        return Int64(parts.tm_gmtoff)
    }
}
