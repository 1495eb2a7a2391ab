/// Durations as people write them: "90s", "15min", "12h", "30d", "2w", "6mo", "1y".
package enum DurationText {
    private static let units: [(name: String, seconds: Int)] = [("d", 86_400), ("h", 3600), ("m", 60), ("s", 1)]
    /// Accepted, but never written. A month has 30 days, and a year 365.
    private static let otherUnits: [(name: String, seconds: Int)] = [
        ("min", 60), ("w", 7 * 86_400), ("mo", 30 * 86_400), ("y", 365 * 86_400),
    ]

    /// The duration, or nil when `text` is not a whole number followed by one of s, m or min, h, d, w, mo, y.
    package static func parse(_ text: String) -> Duration? {
        let digits = text.prefix { $0.isASCII && $0.isNumber }
        guard let unit = (units + otherUnits).first(where: { $0.name == text[digits.endIndex...] }),
            let count = Int(digits)
        else { return nil }
        let (seconds, overflow) = count.multipliedReportingOverflow(by: unit.seconds)
        return overflow ? nil : .seconds(seconds)
    }

    /// What is wrong with "6m" where it decides how long data is kept: restic and Borg read it as months.
    package static func ambiguity(of text: String) -> String? {
        guard text.hasSuffix("m"), let duration = parse(text), duration > .zero else { return nil }
        return "\"\(text)\" could mean minutes or months: write \"\(text)in\" or \"\(text)o\""
    }

    /// The shortest exact text that `parse` reads back; parts of a second are dropped.
    package static func text(_ duration: Duration) -> String {
        let seconds = Int(duration.components.seconds)
        let unit = units.first { seconds >= $0.seconds && seconds.isMultiple(of: $0.seconds) }
        guard let unit else { return "\(seconds)s" }
        return "\(seconds / unit.seconds)\(unit.name)"
    }
}
