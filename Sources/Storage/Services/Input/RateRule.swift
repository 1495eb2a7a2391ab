import QuloudCore
import QuloudSystem

/// How fast a link may be used, at which hours.
package struct RateRule: Sendable, Equatable {
    private struct Line: Sendable, Equatable {
        /// Minutes of the day; from the first on, before the second. Over midnight where the second is smaller.
        var hours: (from: Int, to: Int)?
        /// Bytes in a second; nil: as fast as it goes.
        var rate: Double?

        static func == (left: Line, right: Line) -> Bool {
            left.rate == right.rate && left.hours?.from == right.hours?.from && left.hours?.to == right.hours?.to
        }
    }

    package static let example = "\"20 Mbit/s\", \"08:00-18:00 2 Mbit/s\" or \"22:00-06:00 none\""

    private let lines: [Line]

    /// For a link without limits.
    package init() { lines = [] }

    /// - Parameter texts: each a rate, or hours and a rate. The first whose hours match applies.
    package init(_ texts: [String]) throws(InputProblem) {
        lines = try texts.map(Self.line)
    }

    /// A warning about one of those texts; see `RateText.doubt`.
    package static func doubt(about text: String) -> String? { (try? RateText(parts(of: text).rate))?.doubt }

    /// At any hour.
    package var hasLimit: Bool { lines.contains { $0.rate != nil } }

    /// Bytes in a second; nil for as fast as it goes.
    package func rate(at moment: Timestamp) -> Double? {
        guard !lines.isEmpty else { return nil }
        let time = LocalTime(seconds: moment.milliseconds / 1000)
        let minute = time.hour * 60 + time.minute
        let line = lines.first { line in
            guard let (from, to) = line.hours else { return true }
            return from <= to ? (from..<to).contains(minute) : minute >= from || minute < to
        }
        return line?.rate
    }

    private static func line(_ text: String) throws(InputProblem) -> Line {
        let (hours, rate) = try parts(of: text)
        guard !["none", "unlimited"].contains(rate.stripped.lowercased()) else { return Line(hours: hours) }
        let bytes = try RateText(rate).bytesPerSecond
        guard bytes >= 1000 else {
            throw InputProblem("is too low; use at least \"8 kbit/s\", or \"none\" for no limit")
        }
        return Line(hours: hours, rate: bytes)
    }

    private static func parts(of text: String) throws(InputProblem) -> (hours: (from: Int, to: Int)?, rate: String) {
        guard let dash = text.firstIndex(where: { "-–".contains($0) }) else { return (nil, text) }
        let words = text[dash...].dropFirst().split(whereSeparator: \.isWhitespace)
        for count in [2, 1] {
            guard let from = ClockTime(text[..<dash], allowsEndOfDay: true)?.minuteOfDay,
                let to = ClockTime(words.prefix(count).joined(), allowsEndOfDay: true)?.minuteOfDay,
                from != to, count == 1 || words.dropFirst().first?.first?.isLetter == true
            else { continue }
            return ((from, to), words.dropFirst(count).joined(separator: " "))
        }
        throw InputProblem("is not a rate with hours; use a value such as \(example)")
    }
}
