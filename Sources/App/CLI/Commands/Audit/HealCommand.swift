import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud heal`: replace lost replicas now.
struct HealCommand: Command {
    var acceptsLosses = false

    static let definition = CommandDefinition(
        name: "heal", summary: "replace lost replicas now",
        options: [Option("accept-losses")],
        help: """
            Usage: quloud heal [options]

            Places new replicas of every chunk that has fewer valid ones than the quorum, and names
            the files that lost content, with their snapshots. Exit status 3: some chunks found too
            few willing holders, or no copy is left to heal from.

            Options:
              --accept-losses     accept that what cannot be healed is lost: status no longer reports it.
                                  If a holder comes back with it, it counts again

            Examples:
              quloud heal
              quloud heal --json
            """
    ) { arguments throws(UsageError) in HealCommand(acceptsLosses: arguments.flag("accept-losses")) }
}

extension HealCommand {
    func run(_ session: Session) async throws {
        let report = try await session.perform(HealRequest(acceptsLosses: acceptsLosses))
        try session.conclude(report, text: report.text, report.shortfall)
    }
}
