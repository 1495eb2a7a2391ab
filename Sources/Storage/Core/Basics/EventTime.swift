/// Times as programs write them into their events.
package enum EventTime {
    /// "2026-01-31T14:05:09.120Z" and its like (RFC 3339), or a number since 1970: of seconds, or of smaller parts where it is too large
    /// for them. `nil` for anything else: without its time zone a time says too little.
    package static func parse(_ text: [UInt8]) -> Timestamp? {
        text.dropFirst(4).first == UInt8(ascii: "-") ? written(text) : counted(text)
    }

    private static func counted(_ text: [UInt8]) -> Timestamp? {
        let parts = text.split(separator: UInt8(ascii: "."), maxSplits: 1, omittingEmptySubsequences: false)
        guard let whole = number(parts[0]), parts[0].count < 20 else { return nil }
        switch whole {
        case 100_000_000..<100_000_000_000:
            guard parts.count == 2 else { return Timestamp(milliseconds: whole * 1000) }
            return fraction(parts[1]).map { Timestamp(milliseconds: whole * 1000 + $0) }
        case 100_000_000_000..<100_000_000_000_000: return Timestamp(milliseconds: whole)
        case 100_000_000_000_000..<100_000_000_000_000_000: return Timestamp(milliseconds: whole / 1000)
        case 100_000_000_000_000_000...: return Timestamp(milliseconds: whole / 1_000_000)
        default: return nil
        }
    }

    private static func written(_ text: [UInt8]) -> Timestamp? {
        guard text.count >= 20, text[4] == UInt8(ascii: "-"), text[7] == UInt8(ascii: "-"),
            [UInt8(ascii: "T"), UInt8(ascii: "t"), UInt8(ascii: " ")].contains(text[10]),
            text[13] == UInt8(ascii: ":"), text[16] == UInt8(ascii: ":"),
            let year = number(text[0..<4]), let month = number(text[5..<7]), let day = number(text[8..<10]),
            let hour = number(text[11..<13]), let minute = number(text[14..<16]), let second = number(text[17..<19]),
            (1...12).contains(month), (1...31).contains(day), hour < 24, minute < 60, second <= 60
        else { return nil }
        var rest = text[19...]
        var milliseconds: Int64 = 0
        if rest.first == UInt8(ascii: ".") || rest.first == UInt8(ascii: ",") {
            let digits = rest.dropFirst().prefix { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }
            guard let part = fraction(digits) else { return nil }
            milliseconds = part
            rest = rest.dropFirst(1 + digits.count)
        }
        guard let offset = offset(Array(rest)) else { return nil }
        let seconds = days(year, month, day) * 86_400 + hour * 3600 + minute * 60 + second - offset
        return Timestamp(milliseconds: seconds * 1000 + milliseconds)
    }

    /// Of a time zone, in seconds.
    private static func offset(_ text: [UInt8]) -> Int64? {
        if text == [UInt8(ascii: "Z")] || text == [UInt8(ascii: "z")] { return 0 }
        let digits = text.dropFirst().filter { $0 != UInt8(ascii: ":") }
        guard let sign = text.first, sign == UInt8(ascii: "+") || sign == UInt8(ascii: "-"), digits.count == 4,
            let hours = number(digits.prefix(2)), let minutes = number(digits.suffix(2)), hours < 24, minutes < 60
        else { return nil }
        return (hours * 3600 + minutes * 60) * (sign == UInt8(ascii: "-") ? -1 : 1)
    }

    private static func number(_ digits: some Collection<UInt8>) -> Int64? {
        guard !digits.isEmpty, digits.count < 20 else { return nil }
        var value: Int64 = 0
        for byte in digits {
            guard (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte) else { return nil }
            let (scaled, overflow) = value.multipliedReportingOverflow(by: 10)
            let (sum, carry) = scaled.addingReportingOverflow(Int64(byte - UInt8(ascii: "0")))
            guard !overflow, !carry else { return nil }
            value = sum
        }
        return value
    }

    /// Digits behind a point, as milliseconds.
    private static func fraction(_ digits: some Collection<UInt8>) -> Int64? {
        guard !digits.isEmpty else { return nil }
        let first = Array(digits.prefix(3))
        guard number(digits.prefix(18)) != nil else { return nil }
        return number(first + [UInt8](repeating: UInt8(ascii: "0"), count: 3 - first.count))
    }

    /// From 1970-01-01 to a day of the Gregorian calendar, whose years begin in March here: then leap days come last.
    private static func days(_ year: Int64, _ month: Int64, _ day: Int64) -> Int64 {
        let years = month > 2 ? year : year - 1
        let era = (years >= 0 ? years : years - 399) / 400
        let ofEra = years - era * 400
        let ofYear = (153 * (month > 2 ? month - 3 : month + 9) + 2) / 5 + day - 1
        return era * 146_097 + ofEra * 365 + ofEra / 4 - ofEra / 100 + ofYear - 719_468
    }
}
