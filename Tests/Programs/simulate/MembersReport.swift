import QuloudSimulation
import QuloudSystem

/// Runs the worlds of `members-agree` and `reload-in-place`.
enum MembersReport {
    static func run(_ arguments: [String]) -> Int32 {
        let numbers = arguments.filter { $0 != "--verbose" }.map { UInt64($0) ?? 0 }
        let seeds = numbers.first ?? 200
        let first = numbers.dropFirst().first ?? 1
        guard seeds > 0, first > 0, numbers.count <= 2, Simulation.prepare() else {
            StandardStream.error.write(Request.usage)
            return 2
        }
        for seed in first..<first + seeds {
            guard let violation = Simulation.runMembers(seed, isVerbose: arguments.contains("--verbose")) else {
                continue
            }
            StandardStream.output.write("seed \(seed): \(violation.invariant): \(violation.text)\n")
            return 1
        }
        StandardStream.output.write("every invariant held in \(seeds) networks\n")
        return 0
    }
}
