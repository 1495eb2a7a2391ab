import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud heal`: replace lost replicas now.
enum HealCommand {
    static let definition = CommandDefinition(
        name: "heal", summary: "repair backups by replacing lost copies",
        options: [Option("accept-losses")],
        help: """
            Usage: quloud heal [options]

            Uploads new copies of every chunk that has too few valid ones, and lists the files and snapshots
            that have lost data. Exits with status 3 if too few peers accepted some chunks, or if no copy is
            left to repair them from.

            Options:
              --accept-losses     stop reporting unrecoverable data in the status. If a peer comes back
                                  with that data, its copies count again

            Examples:
              quloud heal
              quloud heal --json
            """
    ) { arguments throws(UsageError) in
        let request = HealRequest(acceptsLosses: arguments.flag("accept-losses"))
        return OperationCommand(request, outcome: { $0.text }, shortfall: { $0.shortfall })
    }
}
