import QuloudSimulation
import QuloudSystem

/// Runs the conformance table, or a part of it, and prints every case that fails.
enum DestinationsReport {
    /// Less than the 18 cases of a row, and coprime to that, so a sample has every row and every column.
    private static let sampleStep: UInt64 = 13

    static func run(_ arguments: [String]) -> Int32 {
        let isVerbose = arguments.contains("--verbose")
        let seed = arguments.compactMap { UInt64($0) }.first ?? 1
        let filters = arguments.filter { !["--verbose", "--sample"].contains($0) && UInt64($0) == nil }
        let cases = DestinationCase.all.filter { cell in filters.allSatisfy { matches(cell, $0) } }
        guard !cases.isEmpty, Simulation.prepare() else {
            StandardStream.error.write(Request.usage)
            return 2
        }
        let step = arguments.contains("--sample") ? sampleStep : 1
        let possible = cases.filter { $0.impossibility == nil }.enumerated()
            .filter { UInt64($0.offset) % step == seed % step }.map(\.element)
        var commands: Set<String> = []
        var failed = 0
        for cell in possible {
            if isVerbose { say("== \(cell.name)") }
            let result = Simulation.run(cell, seed: seed, isVerbose: isVerbose)
            commands.formUnion(result.commands)
            if !result.problems.isEmpty { failed += 1 }
            say("\(result.problems.isEmpty ? "ok" : "FAILED") \(cell.name) (\(result.took.components.seconds) s)")
            for problem in result.problems { say("    " + problem.replacing("\n", with: " | ")) }
        }
        sayImpossible(cases)
        for command in commands.sorted() { say("hinted: \(command)") }
        say(failed == 0 ? "all \(possible.count) cases conform" : "\(failed) of \(possible.count) cases fail")
        return failed == 0 ? 0 : 1
    }

    /// A filter has alternatives between commas. Each is a coordinate, or its first words.
    private static func matches(_ cell: DestinationCase, _ filter: String) -> Bool {
        filter.split(separator: ",").contains { word in
            cell.coordinates.contains { $0 == word || $0.hasPrefix(word + "-") }
        }
    }

    private static func sayImpossible(_ cases: [DestinationCase]) {
        let lines = cases.compactMap { cell in
            cell.impossibility.map { "cannot exist: \(cell.coordinates.prefix(2).joined(separator: " ")): \($0)" }
        }
        for line in Set(lines).sorted() { say(line) }
    }

    private static func say(_ line: String) { StandardStream.output.write(line + "\n") }
}
