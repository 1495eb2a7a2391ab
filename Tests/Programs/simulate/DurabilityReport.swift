import Glibc
import QuloudSimulation
import QuloudSystem

/// How safe chunks are in each way that `quloud plan` knows: what it says, what comes of nodes that are lost while nothing heals, and with healing.
enum DurabilityReport {
    static func run(_ arguments: [String]) -> Int32 {
        let numbers = arguments.map { Int($0) ?? -1 }
        let (nodes, percent) = (numbers.first ?? 9, numbers.dropFirst().first ?? 5)
        let years = numbers.dropFirst(2).first ?? 20_000
        guard 2...64 ~= nodes, 1...99 ~= percent, 100...10_000_000 ~= years, numbers.count <= 3 else {
            StandardStream.error.write(Request.usage)
            return 2
        }
        say(
            "| way | stored | lost in a month, not healed: as planned | as counted | lost in a year, healed | safe for a year |"
        )
        say("|---|---|---|---|---|---|")
        let rows = Durability.table(
            nodes: nodes, chance: Double(percent) / 100, months: min(20_000, 20 * years), years: years)
        for row in rows {
            say(
                "| \(row.name) | \(rounded(row.factor))× | \(rounded(100 * row.planned)) % | "
                    + "\(rounded(100 * Double(row.lostInMonths) / Double(row.months))) % | "
                    + "\(row.lostInYears) of \(row.years) | \(safety(row)) |")
        }
        let isAsPlanned = rows.allSatisfy(\.isAsPlanned)
        say(isAsPlanned ? "quloud plan says what was counted" : "PROBLEM: quloud plan says something else")
        return isAsPlanned ? 0 : 1
    }

    /// With no loss in sight, what can be said after so many years with 95 % certainty.
    private static func safety(_ row: Durability.Row) -> String {
        let share = Double(row.lostInYears > 0 ? row.lostInYears : 3) / Double(row.years)
        var text = rounded(100 * (1 - share) + 1e-9, digits: 6)
        if text.contains(".") { while text.last == "0" { text.removeLast() } }
        if text.last == "." { text.removeLast() }
        return (row.lostInYears > 0 ? "" : "more than ") + "\(text) %"
    }

    private static func rounded(_ value: Double, digits: Int = 3) -> String {
        guard value > 0 else { return "0" }
        let places = max(0, min(9, digits - 1 - Int(log10(value).rounded(.down))))
        let factor = pow(10, Double(places))
        let whole = Int((value * factor).rounded(.down))
        guard places > 0 else { return "\(whole)" }
        let fraction = String(whole % Int(factor))
        return "\(whole / Int(factor))." + String(repeating: "0", count: places - fraction.count) + fraction
    }
    private static func say(_ line: String) { StandardStream.output.write(line + "\n") }
}
