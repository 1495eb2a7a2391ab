import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud stats`: what snapshots take, and what they share.
struct StatisticsCommand: Command {
    static let definition = CommandDefinition(
        name: "stats", summary: "tell what snapshots take, and what they share",
        options: [],
        help: """
            Usage: quloud stats [options]

            Lists for each snapshot its size, what it has that no earlier one has, and what that takes
            sealed. Then what all snapshots hold together, and what every holder keeps.

            Examples:
              quloud stats
              quloud stats --json
            """
    ) { _ throws(UsageError) in StatisticsCommand() }
}

extension StatisticsCommand {
    func run(_ session: Session) async throws {
        let report = try await session.perform(StatisticsRequest())
        session.output.result(report, text: report.text(.current))
    }
}
