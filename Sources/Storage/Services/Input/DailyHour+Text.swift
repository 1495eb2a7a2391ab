import QuloudCore
import QuloudSystem

extension DailyHour {
    /// A time of day, which is local unless "UTC" follows it. Nil for anything else.
    package init?(_ text: String) {
        let words = text.lowercaseWords
        let isUTC = words.last == "utc"
        guard let time = ClockTime(isUTC ? words.dropLast().joined(separator: " ") : text) else { return nil }
        let local: Zone = { LocalTime.seconds(wall: $0) }
        self.init(start: .seconds(60 * time.minuteOfDay), in: isUTC ? nil : local)
    }

    package static func isOff(_ text: String) -> Bool { text.lowercaseWords == ["off"] }
}
