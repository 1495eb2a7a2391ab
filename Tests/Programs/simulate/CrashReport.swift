import QuloudSimulation
import QuloudSystem

/// Ends an owner at each write of its catalog, and looks at what becomes of its pieces.
enum CrashReport {
    static func run(_ arguments: [String]) -> Int32 {
        let numbers = arguments.map { Int($0) ?? 0 }
        let (every, first) = (numbers.first ?? 1, numbers.dropFirst().first ?? 1)
        guard 1...1000 ~= every, first > 0, arguments.count <= 2, Simulation.prepare() else {
            StandardStream.error.write(Request.usage)
            return 2
        }
        let calm = PieceCrashes(endingAt: nil, isKept: true).run()
        var problems = calm.problems.count
        for problem in calm.problems { say("PROBLEM: without a crash: \(problem)") }
        var counts: [String: Int] = [:]
        for write in stride(from: first, through: calm.writes, by: every) {
            for isKept in [false, true] {
                let outcome = PieceCrashes(endingAt: write, isKept: isKept).run()
                counts[outcome.during, default: 0] += 1
                problems += outcome.problems.count
                for problem in outcome.problems {
                    say(
                        "PROBLEM: power lost \(isKept ? "after" : "before") write \(write), \(outcome.during): \(problem)"
                    )
                }
            }
        }
        say("\(calm.writes) writes; power lost at \(counts.values.reduce(0, +)) moments:")
        for (what, count) in counts.sorted(by: { $0.key < $1.key }) { say("    \(count) while \(what)") }
        if problems == 0 { say("everything came back") }
        return problems == 0 ? 0 : 1
    }

    private static func say(_ line: String) { StandardStream.output.write(line + "\n") }
}
