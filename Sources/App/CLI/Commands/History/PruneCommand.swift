import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud prune`: free what no snapshot needs.
struct PruneCommand: Command {
    var isDry = false
    var dropsUnfinished = false

    static let definition = CommandDefinition(
        name: "prune", summary: "free what no snapshot needs",
        options: [Option("dry-run"), Option("unfinished")],
        help: """
            Usage: quloud prune [options]

            Finds the chunks that no snapshot needs, and has their holders let them go. A holder
            that is away is asked when it is back. Holders keep what was stored or renewed lately
            for the time of [owner] guard, whoever asks, and for some days more in their trash.

            Options:
              --dry-run           only tell what would go, and what it would free at whom
              --unfinished        also drop what failed or interrupted backups have uploaded; the next
                                  backup would resume from it. To free the space before the guard ends,
                                  a holder runs "quloud holdings unlock NAME" first

            Examples:
              quloud prune --dry-run
              quloud prune
            """
    ) { arguments throws(UsageError) in
        PruneCommand(isDry: arguments.flag("dry-run"), dropsUnfinished: arguments.flag("unfinished"))
    }
}

extension PruneCommand {
    func run(_ session: Session) async throws {
        let report = try await session.perform(PruneRequest(isDry: isDry, dropsUnfinished: dropsUnfinished))
        if isDry { return session.output.result(report, text: report.text) }
        try session.conclude(report, text: report.text, nil)
    }
}
