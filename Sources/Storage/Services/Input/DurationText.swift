/// Durations as people type them: "90s", "15min", "1 h", "30D", "7 days", "1.5h", "1h30m", "2y5m7d".
///
/// A month has 30 days, and a year 365. On its own, "m" means minutes; see `ambiguity`.
package enum DurationText {
    private static let (minute, hour, day, month) = (60, 3600, 86_400, 30 * 86_400)
    private static let units: [(names: [String], seconds: Int)] = [
        (["s", "sec", "secs", "second", "seconds"], 1), (["min", "mins", "minute", "minutes"], minute),
        (["h", "hr", "hrs", "hour", "hours"], hour), (["d", "day", "days"], day),
        (["w", "wk", "wks", "week", "weeks"], 7 * day), (["mo", "mos", "month", "months"], month),
        (["y", "yr", "yrs", "year", "years"], 365 * day),
    ]
    private static let notDuration = InputProblem("is not a duration; use a value such as \"90min\" or \"7 days\"")

    package static func read(_ text: String) throws(InputProblem) -> Duration {
        if text.stripped == "0" { return .zero }
        let terms = try terms(in: text)
        let known = terms.map { term in units.first { $0.names.contains(term.unit.lowercased()) }?.seconds }
        var (total, larger) = (0, Int.max)
        for (index, term) in terms.enumerated() {
            var unit = known[index]
            if term.unit.lowercased() == "m" {
                guard terms.count > 1 || term.unit == "m" else { throw minutesOrMonths(text) }
                // Units descend, so the neighbours decide: "1h30m" has minutes, restic's "2y5m7d" months.
                let next = known.dropFirst(index + 1).first.flatMap(\.self) ?? 0
                unit = next >= hour || (index > 0 && larger > month) ? month : minute
            }
            guard let unit, unit < larger, term.number.isWhole || unit > 1 else { throw notDuration }
            guard let seconds = term.number.times(unit), seconds <= .max - total else {
                throw InputProblem("is too large")
            }
            (total, larger) = (total + seconds, unit)
        }
        return .seconds(total)
    }

    private static func terms(in text: String) throws(InputProblem) -> [(number: DecimalText, unit: Substring)] {
        var rest = text.stripped[...]
        var terms: [(number: DecimalText, unit: Substring)] = []
        repeat {
            guard let number = try DecimalText.take(from: &rest) else { throw notDuration }
            rest = rest.drop(while: \.isWhitespace)
            let unit = rest.prefix(while: \.isLetter)
            rest = rest.dropFirst(unit.count).drop { $0.isWhitespace || $0 == "," }
            terms.append((number, unit))
        } while !rest.isEmpty
        return terms
    }

    private static func minutesOrMonths(_ text: String) -> InputProblem {
        let count = text.stripped.dropLast().stripped
        return .ambiguous("minutes", "months", write: count + "min", or: count + "mo")
    }

    /// What is wrong with "6m" where it decides how long data is kept: restic and Borg read it as months.
    package static func ambiguity(of text: String) -> String? {
        guard let terms = try? terms(in: text), terms.count == 1, terms[0].unit == "m", terms[0].number.value > 0
        else { return nil }
        return "\"\(text)\" \(minutesOrMonths(text).complaint)"
    }

    /// The shortest exact text that `read` reads back; parts of a second are dropped.
    package static func text(_ duration: Duration) -> String {
        let seconds = Int(duration.components.seconds)
        let unit = [(day, "d"), (hour, "h"), (minute, "m")].first { seconds >= $0.0 && seconds.isMultiple(of: $0.0) }
        guard let (length, name) = unit else { return "\(seconds)s" }
        return "\(seconds / length)\(name)"
    }

    /// The same with "min" for "m", where `ambiguity` applies.
    package static func unambiguousText(_ duration: Duration) -> String {
        let short = text(duration)
        return short.hasSuffix("m") ? short + "in" : short
    }
}
