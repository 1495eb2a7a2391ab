import QuloudCore
import QuloudSystem

/// When something happens again and again, by the clock on the wall of this machine.
package struct Schedule: Sendable, Equatable {
    private enum Rule: Sendable, Equatable {
        case every(Duration)
        case calendar(CronRule)
    }

    /// As it was written.
    package let text: String
    private let rule: Rule

    package static let example =
        "\"daily 02:30\", \"weekdays 12:00\", \"monday 03:00\", \"monthly 04:00\", \"every 6h\""

    private static let notSchedule = InputProblem("is not a schedule; use a value such as \(example)")
    private static let usualTime = "02:30"
    /// Day of the month, month and weekday, as in crontab(5).
    private static let periods = [
        "daily": "* * *", "day": "* * *", "nightly": "* * *", "night": "* * *", "weekdays": "* * 1-5",
        "weekday": "* * 1-5", "weekends": "* * 6,7", "weekend": "* * 6,7", "weekly": "* * 7", "week": "* * 7",
        "monthly": "1 * *", "month": "1 * *", "yearly": "1 1 *", "year": "1 1 *", "annually": "1 1 *",
    ]
    private static let dayNames = ["sunday", "monday", "tuesday", "wednesday", "thursday", "friday", "saturday"]

    /// - Parameter text: days and a time of day, either of which may be missing; "hourly"; "every" and a duration; or
    ///   the five fields or an @-word of crontab(5).
    package init(_ text: String) throws(InputProblem) {
        self.text = text
        let typed = text.split(whereSeparator: \.isWhitespace)
        if typed.first?.lowercased() == "every", let pause = try Self.pause(typed.dropFirst().joined(separator: " ")) {
            rule = .every(pause)
            return
        }
        let words = text.lowercaseWords
        guard let calendar = CronRule(words) ?? Self.crontab(words).flatMap({ CronRule($0.lowercaseWords) }) else {
            throw Self.notSchedule
        }
        guard calendar.next(after: 0) != nil else { throw InputProblem("names a day that does not exist") }
        rule = .calendar(calendar)
    }

    private static func pause(_ text: String) throws(InputProblem) -> Duration? {
        let pause: Duration
        do {
            // In a schedule, "15M" means minutes.
            pause = try DurationText.read(text.lowercased())
        } catch {
            guard error.isAmbiguity else { return nil }
            throw error
        }
        guard pause >= .seconds(300), pause <= .seconds(366 * 86_400) else {
            throw InputProblem("is out of range; the interval must be from 5min to 366d")
        }
        return pause
    }

    private static func crontab(_ words: [String]) -> String? {
        if [["hourly"], ["@hourly"], ["every", "hour"]].contains(words) { return "0 * * * *" }
        if words.count == 1, words[0].hasPrefix("@") {
            return periods[words[0] == "@midnight" ? "daily" : String(words[0].dropFirst())].map { "0 0 " + $0 }
        }
        let words = words.filter { !["every", "on", "at", "and"].contains($0) }
        guard !words.isEmpty else { return nil }
        let start = words.indices.first { ClockTime(words[$0...].joined(separator: " ")) != nil } ?? words.count
        guard let time = ClockTime(start < words.count ? words[start...].joined() : usualTime), time.second ?? 0 == 0,
            let days = days(words[..<start])
        else { return nil }
        return "\(time.minute) \(time.hour) \(days)"
    }

    private static func days(_ words: ArraySlice<String>) -> String? {
        let list = words.joined(separator: ",").replacing("–", with: "-").replacing(",-,", with: "-")
            .replacing(",to,", with: "-").split(separator: ",")
        if list.count <= 1, let period = periods[list.first.map(String.init) ?? "daily"] { return period }
        let fields = list.filter { $0 != "weekly" }.map { item -> String? in
            // A crontab field, such as "1-5".
            if item.count == 3, item.first?.isLetter == false { return String(item) }
            let ends = item.split(separator: "-", omittingEmptySubsequences: false).map { end in
                dayNames.first { end.count >= 3 && ($0 + "s").hasPrefix(end) }?.prefix(3)
            }
            return ends.contains(nil) ? nil : ends.compactMap(\.self).joined(separator: "-")
        }
        return fields.contains(nil) ? nil : "* * " + fields.compactMap(\.self).joined(separator: ",")
    }

    /// The first time that comes after `moment`.
    package func next(after moment: Timestamp) -> Timestamp {
        switch rule {
        case .every(let pause): moment.advanced(by: pause)
        case .calendar(let calendar):
            // Whole seconds, rounded down.
            Timestamp(seconds: calendar.next(after: moment.milliseconds / 1000) ?? .max / 1000)
        }
    }
}
