import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud plan`: copies or pieces, and how many.
struct PlanCommand: Command {
    var nodes: Int?
    var lostPercent: Int

    static let definition = CommandDefinition(
        name: "plan", summary: "compare copies and pieces for the friends that there are",
        options: [Option("nodes", value: "N"), Option("lost", value: "PERCENT")],
        help: """
            Usage: quloud plan [options]

            Says for each way of keeping chunks how much room it takes, how many friends may be lost
            at the same time, and how likely more of them are. "4 of 8 pieces" cuts each chunk so that
            any 4 of 8 friends bring it back. [owner] pieces, or pieces of a backup set, chooses.

            Options:
              --nodes N           for so many friends, 2 to 30 (default: those that were here lately)
              --lost PERCENT      the chance that a friend is lost within a month, 1 to 50 (default 2)

            Examples:
              quloud plan
              quloud plan --nodes 8 --lost 5
            """
    ) { arguments throws(UsageError) in
        PlanCommand(
            nodes: try arguments.number("nodes", in: 2...30),
            lostPercent: try arguments.number("lost", in: 1...50) ?? 2)
    }
}

extension PlanCommand {
    func run(_ session: Session) async throws {
        let report = try await session.perform(PlanRequest(nodes: nodes, lostPercent: Double(lostPercent)))
        session.output.result(report, text: report.text)
    }
}
