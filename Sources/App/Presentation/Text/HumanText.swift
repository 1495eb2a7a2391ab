import QuloudCore

/// Numbers as people read them.
package enum HumanText {
    /// "0 B", "999 B", "1.50 KiB", "12.3 GiB", "123 MiB"
    package static func bytes(_ count: Int) -> String { Wording.bytes(count) }

    /// "12.3 MiB/s"; "–" while nothing can be said.
    package static func rate(bytes: Int, in duration: Duration) -> String {
        let seconds = Self.seconds(duration)
        return rate(seconds > 0 ? Double(bytes) / seconds : nil)
    }

    package static func rate(_ perSecond: Double?) -> String {
        guard let perSecond, perSecond.isFinite, abs(perSecond) < 1e18 else { return "–" }
        return bytes(Int(perSecond)) + "/s"
    }

    /// The two largest parts: "250 ms", "4.2 s", "3 min 5 s", "2 h 10 min", "30 d"
    package static func duration(_ duration: Duration) -> String {
        let seconds = Self.seconds(duration)
        if seconds < 0 { return "-" + Self.duration(.zero - duration) }
        if seconds < 0.9995 { return "\(Int((seconds * 1000).rounded())) ms" }
        if seconds < 9.95 { return "\(fixed(seconds, places: 1)) s" }
        let whole = Int(min(seconds.rounded(), 1e15))
        let parts = [(whole / 86_400, "d"), (whole / 3600 % 24, "h"), (whole / 60 % 60, "min"), (whole % 60, "s")]
        let first = parts.firstIndex { $0.0 > 0 } ?? 3
        return parts[first..<min(first + 2, 4)].filter { $0.0 > 0 }.map { "\($0.0) \($0.1)" }.joined(separator: " ")
    }

    /// How far another clock is off, by its lead in seconds: "10 min ahead"
    package static func clock(_ lead: Double) -> String {
        "\(duration(Duration(reported: abs(lead)))) \(lead > 0 ? "ahead" : "behind")"
    }

    /// How far too few nodes keep the catalog head: "only 2 of 3 peers store it so far"
    package static func keepers(of copies: Int, _ quorum: Int) -> String {
        guard copies > 0 else { return "no holder stores it yet" }
        return "only \(number(copies)) of \(number(quorum)) holders \(copies == 1 ? "stores" : "store") it so far"
    }

    /// "1,234,567"
    package static func number(_ number: Int) -> String { Wording.number(number) }

    /// "1 chunk", "12 chunks", "1,234 chunks"
    package static func count(_ number: Int, _ one: String, _ many: String? = nil) -> String {
        Wording.count(number, one, many)
    }

    /// "99.9 %"; never "100.0 %" unless all is done.
    package static func percent(_ part: Int, of whole: Int) -> String {
        guard whole > 0 else { return "–" }
        if part >= whole { return "100 %" }
        let tenths = min(999, Int(Double(part) / Double(whole) * 1000))
        return "\(tenths / 10).\(abs(tenths % 10)) %"
    }

    /// The same of a share between 0 and 1.
    package static func percent(_ share: Double) -> String {
        percent(Int(min(max(share, 0), 1) * 1_000_000), of: 1_000_000)
    }

    private static func seconds(_ duration: Duration) -> Double {
        let parts = duration.components
        return Double(parts.seconds) + Double(parts.attoseconds) / 1e18
    }

    /// For magnitudes below 1e15.
    private static func fixed(_ value: Double, places: Int) -> String {
        let factor = places == 0 ? 1 : places == 1 ? 10 : 100
        let scaled = Int((abs(value) * Double(factor)).rounded())
        let sign = value < 0 && scaled > 0 ? "-" : ""
        guard places > 0 else { return "\(sign)\(scaled)" }
        let fraction = String(scaled % factor)
        return "\(sign)\(scaled / factor).\(String(repeating: "0", count: places - fraction.count))\(fraction)"
    }
}
