/// A date as people type it: "2026-11-01", "2026/11/01", "1.11.2026", "1 Nov 2026", "November 1, 2026".
struct CalendarDay: Sendable, Equatable {
    let year: Int
    let month: Int
    let day: Int

    private static let months = [
        "january", "february", "march", "april", "may", "june", "july", "august", "september", "october", "november",
        "december",
    ]

    /// Removes a date from the start of `words`; nil if there is none.
    /// - Throws: for "01/02/2026", whose order differs between countries.
    static func take(from words: inout [String]) throws(InputProblem) -> CalendarDay? {
        if let first = words.first, let day = try numeric(first) {
            words.removeFirst()
            return day
        }
        let three = words.prefix(3).map { $0.filter { $0 != "." } }
        guard three.count == 3, let year = three[2].digitsValue else { return nil }
        for (name, number) in [(three[0], three[1]), (three[1], three[0])] where name.count >= 3 {
            guard let month = months.firstIndex(where: { $0.hasPrefix(name) }), let day = number.digitsValue,
                let date = valid(year, month + 1, day)
            else { continue }
            words.removeFirst(3)
            return date
        }
        return nil
    }

    private static func numeric(_ word: String) throws(InputProblem) -> CalendarDay? {
        guard let separator = word.first(where: { !$0.isNumber }), "-/.".contains(separator) else { return nil }
        let parts = word.split(separator: separator, omittingEmptySubsequences: false)
        let numbers = parts.compactMap(\.digitsValue)
        guard parts.count == 3, numbers.count == 3 else { return nil }
        if parts[0].count == 4 { return valid(numbers[0], numbers[1], numbers[2]) }
        let dayFirst = valid(numbers[2], numbers[1], numbers[0])
        // No country puts the month first in a date with dots.
        let monthFirst = separator == "." ? nil : valid(numbers[2], numbers[0], numbers[1])
        guard let dayFirst, let monthFirst, dayFirst != monthFirst else { return dayFirst ?? monthFirst }
        throw .ambiguous(dayFirst.name, monthFirst.name, write: dayFirst.text, or: monthFirst.text)
    }

    private static func valid(_ year: Int, _ month: Int, _ day: Int) -> CalendarDay? {
        guard (1970...9999).contains(year), (1...12).contains(month) else { return nil }
        let isLeap = year.isMultiple(of: 4) && (!year.isMultiple(of: 100) || year.isMultiple(of: 400))
        let days = month == 2 ? (isLeap ? 29 : 28) : [4, 6, 9, 11].contains(month) ? 30 : 31
        return (1...days).contains(day) ? CalendarDay(year: year, month: month, day: day) : nil
    }

    private var name: String {
        let name = Self.months[month - 1]
        return "\(day) \(name.prefix(1).uppercased())\(name.dropFirst())"
    }

    /// "2026-11-01"
    var text: String { "\(year)-\(month < 10 ? "0" : "")\(month)-\(day < 10 ? "0" : "")\(day)" }
}
