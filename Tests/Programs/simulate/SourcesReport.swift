import QuloudSimulation
import QuloudSystem

/// Runs the table of recoveries from several sources, or a part of it, and prints every case that fails.
enum SourcesReport {
    /// A prime, so that a sample goes through all the ways in which neighbouring cases differ.
    private static let sampleStep: UInt64 = 67

    static func run(_ arguments: [String]) -> Int32 {
        let isVerbose = arguments.contains("--verbose")
        let seed = arguments.compactMap { UInt64($0) }.first ?? 1
        let filters = arguments.filter { !["--verbose", "--sample"].contains($0) && UInt64($0) == nil }
        let step = arguments.contains("--sample") ? sampleStep : 1
        let cases = SourceCase.all.filter { filters.allSatisfy($0.coordinates.contains) }.enumerated()
            .filter { UInt64($0.offset) % step == seed % step }.map(\.element)
        guard !cases.isEmpty, Simulation.prepare() else {
            StandardStream.error.write(Request.usage)
            return 2
        }
        var failed = 0
        for cell in cases {
            let name = cell.coordinates.joined(separator: " ")
            if isVerbose { say("== \(name)") }
            guard let problem = Simulation.run(cell, seed: seed, isVerbose: isVerbose) else { continue }
            failed += 1
            say("FAILED \(name)\n    " + problem.replacing("\n", with: " | "))
        }
        say(failed == 0 ? "all \(cases.count) recoveries are complete" : "\(failed) of \(cases.count) recoveries fail")
        return failed == 0 ? 0 : 1
    }

    private static func say(_ line: String) { StandardStream.output.write(line + "\n") }
}
