import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud stats`: what snapshots take, and what they share.
enum StatisticsCommand {
    static let definition = CommandDefinition(
        name: "stats", summary: "show snapshot sizes and deduplication",
        options: [],
        help: """
            Usage: quloud stats [options]

            Lists each snapshot's size, how much new data it added, and the stored size of that data after
            compression and encryption. Then shows the totals for all snapshots, and how much each holder
            stores.

            Examples:
              quloud stats
              quloud stats --json
            """
    ) { _ throws(UsageError) in OperationCommand(StatisticsRequest(), result: { $0.text(.current) }) }
}
