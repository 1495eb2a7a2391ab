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

    /// - Parameter texts: each a rate, or hours and a rate. The first whose hours it is counts. `nil` for anything else.
    package init?(_ texts: [String]) {
        var lines: [Line] = []
        for text in texts {
            guard let line = Self.line(text) else { return nil }
            lines.append(line)
        }
        self.lines = lines
    }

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

    private static func line(_ text: String) -> Line? {
        var words = text.split(separator: " ")
        var line = Line()
        if let first = words.first, first.contains(":") {
            let ends = first.split(separator: "-", omittingEmptySubsequences: false).map(minute)
            guard ends.count == 2, let from = ends[0], let to = ends[1], from != to else { return nil }
            line.hours = (from, to)
            words.removeFirst()
        }
        let rate = words.joined()
        if rate == "none" { return line }
        guard let bytes = bytes(rate), bytes >= 1000 else { return nil }
        line.rate = bytes
        return line
    }

    private static func minute(_ text: Substring) -> Int? {
        let parts = text.split(separator: ":", omittingEmptySubsequences: false)
        guard parts.count == 2, parts[1].count == 2, let hour = Int(parts[0]), let minute = Int(parts[1]),
            (0...24).contains(hour), (0...59).contains(minute), hour < 24 || minute == 0
        else { return nil }
        return hour * 60 + minute
    }

    private static let units: [String: Double] = [
        "bit/s": 0.125, "kbit/s": 125, "mbit/s": 125_000, "gbit/s": 125_000_000,
        "b/s": 1, "kb/s": 1000, "mb/s": 1_000_000, "gb/s": 1_000_000_000,
        "kib/s": 1024, "mib/s": 1_048_576, "gib/s": 1_073_741_824,
    ]

    private static func bytes(_ text: String) -> Double? {
        let digits = text.prefix { $0.isASCII && ($0.isNumber || $0 == ".") }
        guard let number = Double(digits), let unit = units[text.dropFirst(digits.count).lowercased()] else {
            return nil
        }
        return number * unit
    }
}

extension RateLimit {
    package convenience init(_ time: any TimeSource, by rule: RateRule) {
        self.init(time) { rule.rate(at: time.now) }
    }
}
