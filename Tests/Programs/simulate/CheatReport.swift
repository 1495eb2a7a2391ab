import QuloudSimulation
import QuloudSystem

/// How often audits catch a holder that cheats, beside the chance that the documents claim.
enum CheatReport {
    static func run(_ arguments: [String]) -> Int32 {
        let seeds = arguments.isEmpty ? 100 : UInt64(arguments[0]) ?? 0
        guard 1...1_000_000 ~= seeds, arguments.count <= 1, Simulation.prepare() else {
            StandardStream.error.write(Request.usage)
            return 2
        }
        var rows: [CheatTrials.Row] = []
        var problems: [String] = []
        for seed in 1...seeds {
            guard let (some, problem) = ScratchFolder.with({ CheatTrials(seed: seed, in: $0).run(samples: 40) }) else {
                return 1
            }
            if let problem { problems.append("seed \(seed): \(problem)") }
            for row in some {
                if let index = rows.firstIndex(where: { $0.name == row.name && $0.asking == row.asking }) {
                    rows[index].add(row)
                } else {
                    rows.append(row)
                }
            }
        }
        say("| way to cheat | asked for | chance claimed | caught | audits |")
        say("|---|---|---|---|---|")
        for row in rows {
            say(
                "| \(row.name) | \(row.asking) | \(percent(row.claimed)) | "
                    + "\(percent(Double(row.caught) / Double(max(row.tried, 1)))) | \(row.tried) |")
            if row.wronged > 0 {
                problems.append("\(row.name): \(row.wronged) copies that are there were taken for lost")
            }
            if !row.isAsClaimed { problems.append("\(row.name), \(row.asking): \(row.caught) of \(row.tried)") }
        }
        for problem in problems { say("PROBLEM: \(problem)") }
        if problems.isEmpty { say("every chance is as claimed") }
        return problems.isEmpty ? 0 : 1
    }

    private static func percent(_ share: Double) -> String {
        let tenths = Int((share * 1000).rounded())
        return tenths % 10 == 0 ? "\(tenths / 10) %" : "\(tenths / 10).\(tenths % 10) %"
    }
    private static func say(_ line: String) { StandardStream.output.write(line + "\n") }
}
