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

    /// - Parameter text: one of the forms of `example`, "hourly", or the five fields of crontab(5). `nil` for anything else, and for
    ///   what never comes.
    package init?(_ text: String) {
        self.text = text
        let words = text.lowercased().split(separator: " ").map(String.init)
        if words.count == 2, words[0] == "every", let pause = DurationText.parse(words[1]) {
            guard pause >= .seconds(300), pause <= .seconds(366 * 86_400) else { return nil }
            rule = .every(pause)
            return
        }
        guard let fields = Self.fields(words), let calendar = CronRule(fields) else { return nil }
        guard calendar.next(after: 0) != nil else { return nil }
        rule = .calendar(calendar)
    }

    private static func fields(_ words: [String]) -> [String]? {
        if words.count == 5 { return words }
        guard let first = words.first, words.count <= 2 else { return nil }
        if first == "hourly" { return words.count == 1 ? ["0", "*", "*", "*", "*"] : nil }
        let time = (words.count == 2 ? words[1] : "02:30").split(separator: ":", omittingEmptySubsequences: false)
        guard time.count == 2, time[1].count == 2, let hour = Int(time[0]), let minute = Int(time[1]) else {
            return nil
        }
        let clock = [String(minute), String(hour)]
        switch first {
        case "daily": return clock + ["*", "*", "*"]
        case "weekdays": return clock + ["*", "*", "1-5"]
        case "weekends": return clock + ["*", "*", "6,7"]
        case "weekly": return clock + ["*", "*", "7"]
        case "monthly": return clock + ["1", "*", "*"]
        case "yearly": return clock + ["1", "1", "*"]
        default:
            let days = first.split(separator: ",", omittingEmptySubsequences: false).map { $0.prefix(3) }
            return days.allSatisfy({ $0.count == 3 }) ? clock + ["*", "*", days.joined(separator: ",")] : nil
        }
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
