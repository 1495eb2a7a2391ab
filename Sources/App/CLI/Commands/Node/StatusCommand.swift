import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud status`: what is safe, and what is kept for others.
struct StatusCommand: Command {
    var watches = false
    var ifLost: String?

    static let definition = CommandDefinition(
        name: "status", summary: "tell what is safe, and what is kept for others",
        options: [Option("watch"), Option("if-lost", value: "NAME")],
        help: """
            Usage: quloud status [options]

            Says first what is wrong, if anything is, and what to do. Then, for the owner: snapshots,
            chunks, replicas that are valid, suspect, lost or pending, the last and the next audit, and
            the same for each holder. For the holder: what it keeps for others, and how much room is
            left.

            Options:
              --watch             goes on showing it, with the work under way, until Ctrl-C; where the output
                                  is no terminal, a line whenever something is different
              --if-lost NAME      lists the files of the newest snapshots that could not be restored after the
                                  loss of a holder, of "this-machine", or of "this-site": this machine and
                                  all holders with its [node] label

            Exit status 0: all is well. 3: something needs attention, or would be lost. 4: something is lost.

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
