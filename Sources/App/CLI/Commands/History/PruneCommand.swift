import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud prune`: free what no snapshot needs.
struct PruneCommand: Command {
    var isDry = false
    var dropsUnfinished = false
    var makesRoomIn: String?

    static let definition = CommandDefinition(
        name: "prune", summary: "free the space used by data that no snapshot needs",
        options: [Option("dry-run", letter: "n"), Option("unfinished"), Option("make-room", value: "STORE")],
        help: """
            Usage: quloud prune [options]

            Finds the chunks that no snapshot needs and asks their holders to release them. An offline holder
            is asked when it returns.

            The space is not freed at once. Holders refuse to delete recently stored or renewed chunks until
            the deletion lock ([owner] deletion_lock) expires, and then keep them in their trash for some
            more days.

            Options:
              --dry-run, -n       only show what would be pruned, and the space freed on each holder
              --unfinished        also prune data from failed or interrupted backups. The next backup could
                                  otherwise resume from it. To free the space before the deletion lock
                                  expires, the holder's operator must first run `quloud holdings unlock NAME`
              --make-room STORE   delete the pruned data from this full disk or bucket now, even if that
                                  leaves it without a whole snapshot until it has caught up

            Examples:
              quloud prune --dry-run
              quloud prune
            """
    ) { arguments throws(UsageError) in
        PruneCommand(
            isDry: arguments.flag("dry-run"), dropsUnfinished: arguments.flag("unfinished"),
            makesRoomIn: arguments.value("make-room"))
    }
}

extension PruneCommand {
    func run(_ session: Session) async throws {
        let report = try await session.perform(
            PruneRequest(isDry: isDry, dropsUnfinished: dropsUnfinished, makesRoomIn: makesRoomIn))
        if isDry { return session.output.result(report, text: report.text) }
        try session.conclude(report, text: report.text, nil)
    }
}
