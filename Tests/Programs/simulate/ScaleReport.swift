import QuloudSimulation
import QuloudSystem

/// Checks the statistical model against the exact simulator, then runs it for a large population.
enum ScaleReport {
    private static let checkedYears = 3000

    static func run(_ arguments: [String]) -> Int32 {
        let numbers = arguments.map { Int($0) ?? -1 }
        let (nodes, chunks) = (numbers.first ?? 100_000, numbers.dropFirst().first ?? 1_000_000_000)
        guard 1000...10_000_000 ~= nodes, nodes...(1 << 50) ~= chunks, numbers.count <= 2 else {
            StandardStream.error.write(
                "--scale takes 1000 to 10000000 nodes, and from one chunk a node to 2^50 in all\n")
            return 2
        }
        let agrees = check()
        say("\n\(nodes) nodes with \(chunks / nodes) chunks each, for a year:\n")
        project(nodes: nodes, chunksPerOwner: chunks / nodes)
        say(agrees ? "\nthe model agrees with the exact simulator" : "\nPROBLEM: the exact simulator disagrees")
        return agrees ? 0 : 1
    }

    /// The loss rates are high enough for the exact simulator to count some losses.
    private static func check() -> Bool {
        let cases: [(Churn.Layout?, percent: Int)] = [
            (.init(1, of: 2), 1), (.init(1, of: 3), 5), (.init(1, of: 3, holders: 48), 5), (.init(4, of: 6), 5),
            (.init(4, of: 8), 25),
        ]
        say("Exact simulator / model, \(checkedYears) years of an owner with 1000 chunks:\n")
        header()
        var agrees = true
        for case (let layout?, let percent) in cases {
            let check = Churn.Check(layout, terms(percent), chunks: 1000, years: checkedYears)
            row(layout, percent, [check.exact, check.model], chunks: 1000 * checkedYears)
            agrees = agrees && check.agrees
        }
        return agrees
    }

    private static func project(nodes: Int, chunksPerOwner: Int) {
        let layouts: [Churn.Layout?] = [
            .init(1, of: 2), .init(1, of: 3), .init(1, of: 3, holders: 48), .init(4, of: 6), .init(4, of: 8),
        ]
        header()
        for percent in [1, 5] {
            for case let layout? in layouts {
                let model = Churn(layout.plan, terms(percent), chunksPerOwner: chunksPerOwner)
                row(layout, percent, [model.year(nodes: nodes, seed: 1)], chunks: nodes * chunksPerOwner)
            }
        }
    }

    private static func terms(_ percent: Int) -> Durability.Terms {
        var terms = Durability.Terms()
        terms.chance = Double(percent) / 100
        return terms
    }

    private static func header() {
        say("| Nodes lost a month | Redundancy | Group | Owners with a loss | Chunks lost | Repairs per 100 chunks |")
        say("|---|---|---|---|---|---|")
    }

    private static func row(_ layout: Churn.Layout, _ percent: Int, _ outcomes: [Churn.Outcome], chunks: Int) {
        let columns: [[Double]] = [
            outcomes.map(\.ownersWithLoss), outcomes.map(\.lostChunks),
            outcomes.map { 100 * $0.repairs / Double(chunks) },
        ]
        let cells = columns.map { $0.map { String(Int($0.rounded())) }.joined(separator: " / ") }
        say("| \(percent) % | \(layout.name) | \(layout.holders) | \(cells.joined(separator: " | ")) |")
    }

    private static func say(_ line: String) { StandardStream.output.write(line + "\n") }
}
