import QuloudCore
import QuloudSystem

/// Times as people write them.
package enum WallTime {
    /// "2026-11-01" is the whole day, "2026-11-01T14:30" the whole minute, by the clock on the wall; seconds may follow.
    package static func span(_ text: String) -> Range<Timestamp>? {
        let parts = text.split(whereSeparator: { $0 == "T" || $0 == " " })
        guard let date = parts.first, parts.count <= 2 else { return nil }
        let day = numbers(date, separator: "-")
        guard day.count == 3, (1970...9999).contains(day[0]), (1...12).contains(day[1]), (1...31).contains(day[2])
        else { return nil }
        func moment(_ days: Int, _ hour: Int, _ minute: Int) -> Timestamp {
            Timestamp(
                seconds: LocalTime.seconds(year: day[0], month: day[1], day: day[2] + days, hour: hour, minute: minute))
        }
        guard LocalTime(seconds: moment(0, 12, 0).seconds).day == day[2] else { return nil }
        guard parts.count == 2 else { return moment(0, 0, 0)..<max(moment(1, 0, 0), moment(0, 0, 0)) }
        let clock = numbers(parts[1], separator: ":")
        guard (2...3).contains(clock.count), (0...23).contains(clock[0]),
            clock.dropFirst().allSatisfy((0...59).contains)
        else { return nil }
        let start = moment(0, clock[0], clock[1])
        guard clock.count == 3 else { return start..<start.advanced(by: .seconds(60)) }
        return start.advanced(by: .seconds(clock[2]))..<start.advanced(by: .seconds(clock[2] + 1))
    }

    /// The same, or a time with its zone ("2026-11-01T14:30:05Z"), how long ago it was ("2h"), or what people say beside a clock: "yesterday 14:00",
    /// "today", "14:30".
    package static func span(_ text: String, now: Timestamp) -> Range<Timestamp>? {
        if let ago = DurationText.parse(text) {
            let moment = now.advanced(by: .zero - ago)
            return moment..<moment
        }
        return span(dated(text, now)) ?? EventTime.parse(Array(text.utf8)).map { $0..<$0 }
    }

    /// With a date in the place of a day's name.
    private static func dated(_ text: String, _ now: Timestamp) -> String {
        var words = text.split(separator: " ").map(String.init)
        if words.count == 1, words[0].contains(":"), !words[0].contains("-") { words.insert("today", at: 0) }
        guard let first = words.first, let offset = ["today": 0, "yesterday": -1][first] else { return text }
        let day = LocalTime(seconds: now.milliseconds / 1000).adding(days: offset)
        words[0] = "\(day.year)-\(day.month)-\(day.day)"
        return words.joined(separator: " ")
    }

    private static func numbers(_ text: some StringProtocol, separator: Character) -> [Int] {
        text.split(separator: separator, omittingEmptySubsequences: false).map { Int($0) ?? -1 }
    }
}
