import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud restore`: a snapshot, or a part of it, into a folder.
struct RestoreCommand: Command {
    var snapshot: SnapshotSelector
    /// Empty: everything.
    var paths: [RawText] = []
    var to: RawText
    var overwrite = false

    static let definition = CommandDefinition(
        name: "restore", summary: "bring a snapshot, or paths in it, back into a folder",
        options: [Option("to", value: "DIR", isRaw: true), Option("overwrite")],
        help: """
            Usage: quloud restore SNAPSHOT [PATH...] --to DIR [options]

            Fetches chunks from holders that have them, verifies them, and writes the files below
            DIR, each under the whole path that it had: "--to /" puts things where they were. What
            is there already and the same is not fetched, so a restore that was interrupted goes
            on when it is run again. No file appears under its name before it is whole. SNAPSHOT
            is an id from "quloud snapshots", the beginning of one, or "latest", which with PATHs
            means the newest snapshot that has them.

            Options:
              --to DIR            the folder to restore below; made if it is not there
              --overwrite         replace files that are there and differ (default: refuse), and
                                  set modes, owners and times of what is there

            Examples:
              quloud restore latest --to /srv/restored
              quloud restore 3f9c /home/ada/Documents --to /
            """
    ) { arguments throws(UsageError) in
        let snapshot = SnapshotSelector(try arguments.next("SNAPSHOT"))
        let paths = try arguments.paths("PATH")
        return RestoreCommand(
            snapshot: snapshot, paths: paths, to: try arguments.required("to", called: "DIR"),
            overwrite: arguments.flag("overwrite"))
    }
}

extension RestoreCommand {
    func run(_ session: Session) async throws {
        let request = RestoreRequest(
            snapshot: snapshot.text, paths: paths, directory: session.workingDirectory, target: session.absolute(to),
            overwrite: overwrite)
        let report = try await session.performWithRightsOfRoot(request)
        try session.conclude(report, text: report.text(.current), report.shortfall)
    }
}
