import QuloudCore

extension DailyHour {
    /// Nil for anything but a time of day.
    package init?(_ text: String) {
        guard let time = ClockTime(text) else { return nil }
        self.init(start: .seconds(60 * time.minuteOfDay))
    }

    package static func isOff(_ text: String) -> Bool { text.lowercaseWords == ["off"] }
}
