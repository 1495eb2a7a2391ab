import QuloudSimulation
import QuloudSystem

/// Lets a household live for a year, and shows what that took, month by month.
enum YearReport {
    static func run(_ arguments: [String]) -> Int32 {
        let days = arguments.isEmpty ? 365 : Int(arguments[0]) ?? 0
        guard 60...3660 ~= days, arguments.count <= 1, Simulation.prepare() else {
            StandardStream.error.write(Request.usage)
            return 2
        }
        guard let outcome = ScratchFolder.with({ Year(days: days, in: $0).run() }) else { return 1 }
        say("month  snapshots  chunks  wanted MB  held MB  catalog MB  sent MB  received MB  processor s")
        for (number, month) in outcome.months.enumerated() {
            let columns: [(String, Int)] = [
                ("\(number + 1)", 5), ("\(month.snapshots)", 11), ("\(month.chunks)", 8),
                (tenths(month.sealedBytes), 11),
                (tenths(month.heldBytes), 9), (tenths(Int64(month.catalogBytes)), 12),
                (tenths(Int64(month.sentBytes)), 9),
                (tenths(Int64(month.receivedBytes)), 13), ("\(month.processorTime.components.seconds)", 13),
            ]
            say(
                columns.map { text, width in String(repeating: " ", count: max(1, width - text.count)) + text }.joined()
            )
        }
        say("\(outcome.restored) files a month old came back, \(outcome.drills) sets were drilled")
        for problem in outcome.problems { say("PROBLEM: \(problem)") }
        if outcome.problems.isEmpty { say("every promise held") }
        return outcome.problems.isEmpty ? 0 : 1
    }

    private static func tenths(_ bytes: Int64) -> String {
        let tenths = bytes / 100_000
        return "\(tenths / 10).\(tenths % 10)"
    }
    private static func say(_ line: String) { StandardStream.output.write(line + "\n") }
}
