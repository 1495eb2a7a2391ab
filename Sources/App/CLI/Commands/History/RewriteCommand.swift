import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud rewrite`: removes files from the history.
struct RewriteCommand: Command {
    var excludes: [RawText]
    var isConfirmed = false

    static let definition = CommandDefinition(
        name: "rewrite", summary: "remove files from all snapshots",
        options: [
            Option("exclude", letter: "e", value: "PATTERN", isRepeatable: true, isRaw: true), Option("yes"),
            Option("dry-run", letter: "n"),
        ],
        help: """
            Usage: quloud rewrite --exclude PATTERN... [--yes]

            Shows which files the patterns match in your snapshots. With --yes, it removes them for good, and
            uploads again the small files that shared a chunk with them. Snapshots keep their ids and dates.
            Pinned and held snapshots and shares stay as they are; the command names them and exits with 3.

            Options:
              --exclude PATTERN, -e   what to remove, in the syntax of `quloud backup`; may be repeated
              --yes               rewrite the snapshots
              --dry-run, -n       only show what would be removed (default)

            Examples:
              quloud rewrite --exclude /home/ada/passwords.txt
              quloud rewrite --exclude '*.iso' --yes
            """
    ) { arguments throws(UsageError) in
        try arguments.refuseBoth("yes", "dry-run")
        guard arguments.flag("exclude") else {
            throw UsageError("rewrite needs --exclude PATTERN", hint: arguments.helpHint)
        }
        return RewriteCommand(excludes: arguments.values("exclude"), isConfirmed: arguments.flag("yes"))
    }

    func run(_ session: Session) async throws {
        let report = try await session.perform(
            RewriteRequest(
                excludes: excludes.map { $0.text.hasPrefix("./") ? session.absolute($0) : session.expanded($0) },
                isDry: !isConfirmed))
        if !isConfirmed { return session.output.result(report, text: report.text(.current)) }
        try session.conclude(report, text: report.text(.current), report.shortfall)
    }
}
