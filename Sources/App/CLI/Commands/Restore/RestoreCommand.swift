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
    var isAll = false

    static let definition = CommandDefinition(
        name: "restore", summary: "restore files from a snapshot",
        options: [Option("to", value: "DIR", isRaw: true), Option("overwrite"), Option("all")],
        help: """
            Usage: quloud restore SNAPSHOT [PATH...] --to DIR [options]
                   quloud restore --all --to DIR [options]

            Downloads and verifies files, and writes them below DIR under their full original paths; "--to /"
            restores in place. Identical files that already exist are not downloaded, so you can resume an
            interrupted restore by running it again. A file appears under its name only when it is complete.

            SNAPSHOT is an id from `quloud snapshots`, a prefix of one, "latest", SET@latest or SET@DATE. If
            you give paths, "latest" means the newest snapshot that contains them.

            Options:
              --to DIR            folder to restore into; created if it does not exist
              --all               restore the newest snapshot of every backup set, and of every folder
                                  that was backed up outside a set; where they overlap, each file comes
                                  from the newest snapshot that has it
              --overwrite         replace existing files that differ (default: report and skip them), and
                                  restore the mode, owner and times of existing files and folders

            Examples:
              quloud restore latest --to /srv/restored
              quloud restore 3f9c /home/ada/Documents --to /
              quloud restore --all --to /
            """
    ) { arguments throws(UsageError) in
        if arguments.flag("all") {
            guard try arguments.nextPathIfAny("SNAPSHOT") == nil else {
                throw UsageError("--all cannot be combined with a snapshot or paths", hint: arguments.helpHint)
            }
            return RestoreCommand(
                snapshot: .latest, to: try arguments.required("to", called: "DIR"),
                overwrite: arguments.flag("overwrite"), isAll: true)
        }
        let snapshot = SnapshotSelector(try arguments.next("SNAPSHOT"))
        let paths = try arguments.paths("PATH")
        return RestoreCommand(
            snapshot: snapshot, paths: paths, to: try arguments.required("to", called: "DIR"),
            overwrite: arguments.flag("overwrite"))
    }
}

extension RestoreCommand {
    func run(_ session: Session) async throws {
        // A daemon that does not know `all` has to fail, not to restore one snapshot.
        var request = RestoreRequest(
            snapshot: isAll ? "--all" : snapshot.text, paths: paths, directory: session.workingDirectory,
            target: session.absolute(to),
            overwrite: overwrite)
        request.all = isAll
        let report = try await session.performWithRightsOfRoot(request)
        if request.target == "/", let sets = report.wholeSets {
            try await QuloudNode.noteRestored(sets: sets, session.existingNode().configuration)
        }
        try session.conclude(report, text: report.text(.current), report.shortfall)
    }
}
