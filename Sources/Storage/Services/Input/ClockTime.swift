/// A time of day as people type it: "2:30", "14:30:05", "2:30am", "6 p.m.", "noon".
struct ClockTime: Sendable, Equatable {
    let hour: Int
    let minute: Int
    /// nil if the text stops at the minute.
    let second: Int?

    var minuteOfDay: Int { hour * 60 + minute }

    /// - Parameters:
    ///   - allowsEndOfDay: accepts "24:00".
    ///   - allowsOneDigit: accepts "14:5" for 14:05.
    init?(_ text: some StringProtocol, allowsEndOfDay: Bool = false, allowsOneDigit: Bool = false) {
        let words = text.lowercaseWords
        // "1 4:00" is not 14:00.
        guard !words.dropFirst().contains(where: { $0.first?.isNumber == true }) else { return nil }
        var text = words.joined().replacing(".m.", with: "m")
        text = ["noon": "12:00", "midnight": "0:00"][text] ?? text
        let half = ["am", "pm"].firstIndex { text.hasSuffix($0) }
        let parts = text.dropLast(half == nil ? 0 : 2).split(separator: ":", omittingEmptySubsequences: false)
        let numbers = parts.compactMap(\.digitsValue)
        guard numbers.count == parts.count, (half == nil ? 2...3 : 1...3).contains(numbers.count),
            numbers.dropFirst().allSatisfy({ $0 < 60 }),
            allowsOneDigit || parts.dropFirst().allSatisfy({ $0.count == 2 })
        else { return nil }
        (minute, second) = (numbers.count > 1 ? numbers[1] : 0, numbers.count > 2 ? numbers[2] : nil)
        if let half {
            guard (1...12).contains(numbers[0]) else { return nil }
            hour = numbers[0] % 12 + 12 * half
        } else {
            guard numbers[0] < 24 || (allowsEndOfDay && numbers == [24, 0]) else { return nil }
            hour = numbers[0]
        }
    }
}
