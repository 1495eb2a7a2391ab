import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud status`: what is safe, and what is kept for others.
struct StatusCommand: Command {
    var watches = false

    static let definition = CommandDefinition(
        name: "status", summary: "tell what is safe, and what is kept for others",
        options: [Option("watch")],
        help: """
            Usage: quloud status [options]

            Says first what is wrong, if anything is, and what to do. Then, for the owner: snapshots,
            chunks, replicas that are valid, suspect, lost or pending, the last and the next audit, and
            the same for each holder. For the holder: what it keeps for others, and how much room is
            left.

            Options:
              --watch             goes on showing it, with the work under way, until Ctrl-C; where the output
                                  is no terminal, a line whenever something is different

            Exit status 0: all is well. 3: something needs attention. 4: something is lost.

            Examples:
              quloud status
              quloud status --watch
              quloud status --json
            """
    ) { arguments throws(UsageError) in StatusCommand(watches: arguments.flag("watch")) }
}

extension StatusCommand {
    func run(_ session: Session) async throws {
        if watches { return try await StatusWatch(session).run() }
        let report = try await session.perform(StatusRequest()).examined(.current)
        session.output.result(report, text: report.text(.current))
        try session.conclude(report.findings.shortfall)
    }
}
