import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud drill`: whether files really come back.
struct DrillCommand: Command {
    var sets: [String] = []
    var files: Int?

    static let definition = CommandDefinition(
        name: "drill", summary: "test that files can be restored",
        options: [Option("files", value: "N")],
        help: """
            Usage: quloud drill [SET...] [options]

            Runs a trial restore of random files from the newest snapshot of each backup set, as if this machine
            were lost: all data comes from holders. Each file is compared with the local file, if that has not
            changed. Nothing is written to disk. Exits with status 4 if a file could not be restored.

            The daemon also runs drills automatically; see [drill] in the configuration.

            Options:
              --files N           number of files per set, 1 to 10000 (default: 20)

            Examples:
              quloud drill
              quloud drill photos --files 200
            """
    ) { arguments throws(UsageError) in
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
