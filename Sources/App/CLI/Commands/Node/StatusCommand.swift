import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud status`: what is safe, and what is kept for others.
struct StatusCommand: Command {
    var watches = false
    var ifLost: String?

    static let definition = CommandDefinition(
        name: "status", summary: "show whether your backups are safe",
        options: [Option("watch"), Option("if-lost", value: "NAME")],
        help: """
            Usage: quloud status [options]

            Lists any problems first, with what to do about them. Then shows your backups, overall and for each
            holder: snapshots, chunks, replicas (valid, suspect, lost or pending), and the last and next audit.
            Finally shows what this node stores for other members, and how much space is left.

            Options:
              --watch             keep showing the status and running work until Ctrl-C; if the output is not
                                  a terminal, print a line for each change
              --if-lost NAME      list the files that could not be restored if NAME were lost. Checks the
                                  newest snapshots. NAME is a holder, an own store, "this-machine",
                                  "this-site" (this machine, its stores on site, and all holders with the same
                                  [node] label), or "break-in" (all that an intruder here could erase)

            Exits with status 0 if all is well, 3 if something needs attention or --if-lost finds files, and 4
            if data is lost.

            Examples:
              quloud status
              quloud status --watch
              quloud status --if-lost this-site
              quloud status --json
            """
    ) { arguments throws(UsageError) in
        let command = StatusCommand(watches: arguments.flag("watch"), ifLost: arguments.value("if-lost"))
        guard !command.watches || command.ifLost == nil else {
            throw UsageError("--watch and --if-lost cannot be combined", hint: arguments.helpHint)
        }
        return command
    }
}

extension StatusCommand {
    func run(_ session: Session) async throws {
        try session.showConfigurationWarnings()
        if watches { return try await StatusWatch(session).run() }
        if let ifLost {
            let report = try await session.perform(IfLostRequest(ifLost))
            return try session.conclude(report, text: report.text(.current), report.shortfall)
        }
        let report = try await session.perform(StatusRequest()).examined(.current)
        session.output.result(report, text: report.text(.current))
        try session.conclude(report.findings.shortfall)
    }
}
