import QuloudSystem

/// The five fields of crontab(5): minute, hour, day of the month, month, weekday.
struct CronRule: Sendable, Equatable {
    private let minutes: [Int]
    private let hours: [Int]
    private let days: Set<Int>
    private let months: Set<Int>
    private let weekdays: Set<Int>
    /// Both days and weekdays are said: then one of them is enough.
    private let isEither: Bool

    private static let monthNames = [
        "jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec",
    ]
    private static let dayNames = ["sun", "mon", "tue", "wed", "thu", "fri", "sat"]

    init?(_ fields: [String]) {
        guard fields.count == 5, let minutes = Self.numbers(fields[0], 0...59),
            let hours = Self.numbers(fields[1], 0...23),
            let days = Self.numbers(fields[2], 1...31),
            let months = Self.numbers(fields[3], 1...12, Self.monthNames, 1),
            let weekdays = Self.numbers(fields[4], 0...7, Self.dayNames, 0)
        else { return nil }
        self.minutes = minutes.sorted()
        self.hours = hours.sorted()
        self.days = days
        self.months = months
        self.weekdays = Set(weekdays.map { $0 % 7 })
        isEither = !fields[2].hasPrefix("*") && !fields[4].hasPrefix("*")
    }

    /// Lists of numbers, names, ranges and steps: `1-5`, `*/15`, `mon,thu`.
    private static func numbers(
        _ field: String, _ range: ClosedRange<Int>, _ names: [String] = [], _ first: Int = 0
    ) -> Set<Int>? {
        func number(_ text: Substring) -> Int? {
            let found = names.firstIndex(of: String(text)).map { $0 + first } ?? Int(text)
            return found.flatMap { range.contains($0) ? $0 : nil }
        }
        var all: Set<Int> = []
        for part in field.split(separator: ",", omittingEmptySubsequences: false) {
            let pieces = part.split(separator: "/", omittingEmptySubsequences: false)
            guard let span = pieces.first, pieces.count <= 2 else { return nil }
            let step = pieces.count == 2 ? Int(pieces[1]) ?? 0 : 1
            guard step > 0 else { return nil }
            let ends = span.split(separator: "-", omittingEmptySubsequences: false)
            let bounds: ClosedRange<Int>
            if span == "*" {
                bounds = range
            } else if ends.count == 2, let low = number(ends[0]), let high = number(ends[1]), low <= high {
                bounds = low...high
            } else if ends.count == 2, names == dayNames, let low = number(ends[0]), let high = number(ends[1]) {
                // Over the end of the week, such as "sat-sun".
                bounds = low...high + 7
            } else if ends.count == 1, let one = number(ends[0]) {
                bounds = one...(pieces.count == 2 ? range.upperBound : one)
            } else {
                return nil
            }
            all.formUnion(stride(from: bounds.lowerBound, through: bounds.upperBound, by: step))
        }
        return all
    }

    /// Seconds since 1970-01-01 UTC; `nil` when it never comes, such as the 30th of February.
    func next(after moment: Int64) -> Int64? {
        var day = LocalTime(seconds: moment)
        // The 29th of February may be eight years away.
        for _ in 0..<(9 * 366) {
            if isDue(on: day), let time = times(on: day).filter({ $0 > moment }).min() { return time }
            day = day.adding(days: 1)
        }
        return nil
    }

    /// As in cron, a fixed time that repeats when the clocks go back counts once, and a rule for every hour goes on.
    private func times(on day: LocalTime) -> [Int64] {
        let midnight = LocalTime.wallSeconds(year: day.year, month: day.month, day: day.day, hour: 0, minute: 0)
        return hours.flatMap { hour in
            minutes.flatMap { minute in
                LocalTime.moments(wall: midnight + Int64(hour * 3600 + minute * 60)).prefix(hours.count == 24 ? 2 : 1)
            }
        }
    }

    private func isDue(on day: LocalTime) -> Bool {
        guard months.contains(day.month) else { return false }
        let (byDate, byWeekday) = (days.contains(day.day), weekdays.contains(day.weekday))
        return isEither ? byDate || byWeekday : byDate && byWeekday
    }
}
