import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud heal`: replace lost replicas now.
enum HealCommand {
    static let definition = CommandDefinition(
        name: "heal", summary: "repair backups by replacing lost replicas",
        options: [Option("accept-losses")],
        help: """
            Usage: quloud heal [options]

            Uploads new replicas of every chunk that has too few valid ones, and lists the files and snapshots
            that have lost data. Exits with status 3 if too few holders accepted some chunks, or if no replica
            is left to repair them from.

            Options:
              --accept-losses     stop reporting unrecoverable data in the status. If a holder comes back
                                  with that data, its replicas count again

            Examples:
              quloud heal
              quloud heal --json
            """
    ) { arguments throws(UsageError) in
        let request = HealRequest(acceptsLosses: arguments.flag("accept-losses"))
        return OperationCommand(request, outcome: { $0.text }, shortfall: { $0.shortfall })
    }
}
