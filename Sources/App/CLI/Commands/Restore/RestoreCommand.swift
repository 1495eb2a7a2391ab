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
        name: "restore", summary: "bring a snapshot, or paths in it, back into a folder",
        options: [Option("to", value: "DIR", isRaw: true), Option("overwrite"), Option("all")],
        help: """
            Usage: quloud restore SNAPSHOT [PATH...] --to DIR [options]
                   quloud restore --all --to DIR [options]

            Fetches chunks from holders that have them, verifies them, and writes the files below
            DIR, each under the whole path that it had: "--to /" puts things where they were. What
            is there already and the same is not fetched, so a restore that was interrupted goes
            on when it is run again. No file appears under its name before it is whole. SNAPSHOT
            is an id from "quloud snapshots", the beginning of one, or "latest", which with PATHs
            means the newest snapshot that has them.

            Options:
              --to DIR            the folder to restore below; made if it is not there
              --all               restore the newest snapshot of every backup set, and of every folder
                                  that was backed up outside a set; where they overlap, each file comes
                                  from the newest that has it
              --overwrite         replace files that are there and differ (default: refuse), and
                                  set modes, owners and times of what is there

            Examples:
              quloud restore latest --to /srv/restored
              quloud restore 3f9c /home/ada/Documents --to /
              quloud restore --all --to /
            """
    ) { arguments throws(UsageError) in
        if arguments.flag("all") {
            guard try arguments.nextPathIfAny("SNAPSHOT") == nil else {
                throw UsageError("--all takes neither a snapshot nor paths", hint: arguments.helpHint)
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
