import QuloudCore
import QuloudSystem

/// Points in time as people type them. Without a zone they are in this machine's time zone.
///
/// - a date (see `CalendarDay`), "today", "yesterday" or "tomorrow", a time of day (see `ClockTime`), or both
/// - the same with a zone: "2026-11-01T14:30:05Z", "2026-11-01 14:30 +01:00", "2026-11-01 14:30 UTC"
/// - "now", "2 days ago", "in 3h", a duration alone, or a number of seconds since 1970
package enum WallTime {
    /// Which way a duration without "ago" or "in" counts from now.
    package enum Direction: Sendable { case past, future }

    private static let notTime = InputProblem(
        "is not a time; use a value such as \"2026-11-01\", \"2026-11-01 14:30\", \"yesterday\" or \"2h ago\"")
    private static let distanceMax = Duration.seconds(1000 * 366 * 86_400)

    /// - Returns: the whole day for a date, and the whole minute or second for a time of day. The range is empty for an
    ///   exact moment, such as "2h ago" or an RFC 3339 timestamp.
    package static func span(
        _ text: String, now: Timestamp, _ direction: Direction = .past
    ) throws(InputProblem) -> Range<Timestamp> {
        if let moment = try exact(text.stripped, now: now, direction) { return moment..<moment }
        var words = words(of: text)
        guard !words.isEmpty else { throw notTime }
        let zone = takeZone(from: &words)
        var day = try CalendarDay.take(from: &words)
        if day == nil {
            let offset = words.first.flatMap { ["today": 0, "yesterday": -1, "tomorrow": 1][$0] }
            if offset != nil { words.removeFirst() }
            guard zone == nil, offset != nil || !words.isEmpty else { throw notTime }
            let local = LocalTime(seconds: now.seconds).adding(days: offset ?? 0)
            day = CalendarDay(year: local.year, month: local.month, day: local.day)
        }
        guard let day else { throw notTime }
        func moment(daysLater: Int = 0, minuteOfDay: Int = 0) -> Timestamp {
            let wall = LocalTime.wallSeconds(
                year: day.year, month: day.month, day: day.day + daysLater, hour: 0, minute: minuteOfDay)
            return Timestamp(seconds: zone.map { wall - Int64($0) } ?? LocalTime.seconds(wall: wall))
        }
        guard !words.isEmpty else { return moment()..<max(moment(daysLater: 1), moment()) }
        guard let clock = ClockTime(words.joined(separator: " "), allowsOneDigit: true) else { throw notTime }
        let start = moment(minuteOfDay: clock.minuteOfDay).advanced(by: .seconds(clock.second ?? 0))
        return start..<start.advanced(by: .seconds(clock.second == nil ? 60 : 1))
    }

    /// The time in an event's field: as `EventTime`, and in this machine's time zone if it names none.
    package static func eventTime(_ text: [UInt8]) -> Timestamp? {
        if let moment = EventTime.parse(text) { return moment }
        guard let wall = EventTime.parse(text + Array((text.count == 16 ? ":00Z" : "Z").utf8)), wall.milliseconds >= 0
        else { return nil }
        return Timestamp(milliseconds: LocalTime.seconds(wall: wall.seconds) * 1000 + wall.milliseconds % 1000)
    }

    private static func exact(
        _ text: String, now: Timestamp, _ direction: Direction
    ) throws(InputProblem) -> Timestamp? {
        var words = text.split(whereSeparator: \.isWhitespace)
        if text.lowercased() == "now" { return now }
        // Without a zone, only a fraction of a second makes a time exact.
        if let moment = text.utf8.count > 19 ? eventTime(Array(text.utf8)) : EventTime.parse(Array(text.utf8)) {
            var date = [String(text.prefix(10))]
            if date[0].contains("-"), try CalendarDay.take(from: &date) == nil { throw notTime }
            return moment
        }
        var direction = direction
        if words.last?.lowercased() == "ago" {
            (direction, words) = (.past, Array(words.dropLast()))
        } else if words.first?.lowercased() == "in" {
            (direction, words) = (.future, Array(words.dropFirst()))
        }
        let distance: Duration
        do {
            distance = try DurationText.read(words.joined(separator: " "))
        } catch {
            guard error.isAmbiguity else { return nil }
            throw error
        }
        guard distance <= distanceMax else { throw InputProblem("is too far from now") }
        return now.advanced(by: direction == .past ? .zero - distance : distance)
    }

    private static func words(of text: String) -> [String] {
        let words = text.replacing(",", with: " ").lowercaseWords.filter { $0 != "at" }
        // ISO 8601 joins date and time with a "T".
        return words.flatMap { $0.first?.isNumber == true ? $0.split(separator: "t").map(String.init) : [$0] }
    }

    /// Removes a zone from the end of `words`, and returns its seconds east of UTC.
    private static func takeZone(from words: inout [String]) -> Int? {
        guard let last = words.last, words.count > 1 else { return nil }
        if ["utc", "gmt", "z"].contains(last) {
            words.removeLast()
            return 0
        }
        guard let start = last.lastIndex(where: { "+-z".contains($0) }),
            start == last.startIndex || last[..<start].contains(":")
        else { return nil }
        let digits = last[start...].dropFirst().filter { $0 != ":" }
        var offset = 0
        if last[start] != "z" || !digits.isEmpty {
            guard last[start] != "z", [2, 4].contains(digits.count), let hours = digits.prefix(2).digitsValue,
                let minutes = digits.count == 2 ? 0 : digits.suffix(2).digitsValue, hours < 24, minutes < 60
            else { return nil }
            offset = (hours * 3600 + minutes * 60) * (last[start] == "-" ? -1 : 1)
        }
        words.removeLast()
        if start != last.startIndex { words.append(String(last[..<start])) }
        return offset
    }
}
