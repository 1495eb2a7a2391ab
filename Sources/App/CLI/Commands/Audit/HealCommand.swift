import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud repair`: replace lost replicas now.
enum HealCommand {
    static let definition = CommandDefinition(
        name: "repair", summary: "replace lost replicas",
        options: [Option("accept-losses")],
        help: """
            Usage: quloud repair [options]

            Uploads new replicas of every chunk that has too few valid ones, and lists the files and snapshots
            that have lost data. Exits with status 3 if too few holders accepted some chunks, or if no replica
            is left to repair them from.

            Options:
              --accept-losses     stop reporting unrecoverable data in the status. If a holder comes back
                                  with that data, its replicas count again

            Examples:
              quloud repair
              quloud repair --json
            """
    ) { arguments throws(UsageError) in
        let request = HealRequest(acceptsLosses: arguments.flag("accept-losses"))
        return OperationCommand(request, outcome: { $0.text }, shortfall: { $0.shortfall })
    }
}
