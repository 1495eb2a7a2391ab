import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud drill`: whether files really come back.
struct DrillCommand: Command {
    var sets: [String] = []
    var files: Int?

    static let definition = CommandDefinition(
        name: "drill", summary: "test that files can be restored, or rehearse a recovery",
        options: [
            Option("files", value: "N"), Option("recovery"), Option("phrase"), Option("words-file", value: "FILE"),
            Option("full"), Option("light"),
        ],
        help: """
            Usage: quloud drill [SET...] [options]
                   quloud drill --recovery [STORE...] [options]

            Runs a trial restore of random files from the newest snapshot of each backup set, as if this machine
            were lost: all data comes from holders. Each file is compared with the local file, if that has not
            changed. Nothing is written to disk. Exits with status 4 if a file could not be restored.

            With --recovery, it rehearses `quloud recover` from each own store alone, and from all holders
            together (named @holders). This changes nothing there, and backups go on. A store that is absent
            is skipped. Exits with status 4 if a recovery would fail.

            The daemon also runs both automatically; see [drill] in the configuration.

            Options:
              --files N           number of files per set, 1 to 10000 (default: 20)
              --recovery          rehearse a recovery instead
              --phrase            with --recovery: ask for the recovery phrase, to check your paper copy
              --words-file FILE   the same, reading the phrase from FILE; "-" means standard input
              --full              with --recovery: read every snapshot's file list, and look for every chunk
              --light             with --recovery: read only the newest snapshots and samples (default for
                                  large backups)

            Examples:
              quloud drill
              quloud drill photos --files 200
              quloud drill --recovery --phrase
            """
    ) { arguments throws(UsageError) in
        if arguments.flag("recovery") { return try RehearsalCommand.parse(&arguments) }
        if let stray = RehearsalCommand.options.first(where: arguments.flag) {
            throw UsageError("--\(stray) needs --recovery", hint: "add --recovery to rehearse a recovery")
        }
        let files = try arguments.number("files", in: 1...10_000)
        return DrillCommand(sets: try arguments.words("SET"), files: files)
    }
}

extension DrillCommand {
    func run(_ session: Session) async throws {
        let request = DrillRequest(sets: sets, files: files ?? OwnerService.filesPerDrill)
        let reports = try await session.perform(request)
        for report in reports { try session.conclude(report, text: report.text, nil) }
        try session.conclude(reports.loss)
    }
}
