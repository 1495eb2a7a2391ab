import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud plan`: copies or pieces, and how many.
enum PlanCommand {
    static let definition = CommandDefinition(
        name: "plan", summary: "compare full replicas with erasure coding for your holders",
        options: [Option("nodes", value: "N"), Option("lost", value: "PERCENT")],
        help: """
            Usage: quloud plan [options]

            Compares redundancy settings. For each, it shows the space needed, how many holders can be lost at
            the same time, and the probability of losing more than that. "4 of 8 pieces" means erasure coding:
            each chunk is spread over 8 holders, any 4 of which can restore it. To use erasure coding, set
            [owner] pieces, or pieces in a backup set.

            Options:
              --nodes N           number of holders, 2 to 30 (default: those seen in the last 30 days)
              --lost PERCENT      chance of losing a given holder within a month, 1 to 50 (default: 2)

            Examples:
              quloud plan
              quloud plan --nodes 8 --lost 5
            """
    ) { arguments throws(UsageError) in
        let nodes = try arguments.number("nodes", in: 2...30)
        let lost = try arguments.number("lost", in: 1...50) ?? 2
        return OperationCommand(PlanRequest(nodes: nodes, lostPercent: Double(lost)), result: { $0.text })
    }
}
