import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices
import Synchronization

/// `quloud ls`: what is in a snapshot.
struct ListCommand: Command {
    var snapshot: SnapshotSelector
    /// nil: the roots of the snapshot.
    var path: RawText?
    var long = false
    var isDeep = false

    static let definition = CommandDefinition(
        name: "ls", summary: "list the files in a snapshot",
        options: [Option("long", letter: "l"), Option("recursive", letter: "R")],
        help: """
            Usage: quloud ls SNAPSHOT [PATH] [options]

            Lists a folder in a snapshot. SNAPSHOT is an id from `quloud snapshots`, a prefix of one,
            "latest", the name of a backup set, or SET@TIME.

            Options:
              --long, -l          show mode, owner, size and time
              --recursive, -R     include the contents of subfolders

            Examples:
              quloud ls latest
              quloud ls 3f9c /home/ada/Documents --long
            """
    ) { arguments throws(UsageError) in
        let snapshot = SnapshotSelector(try arguments.next("SNAPSHOT"))
        return ListCommand(
            snapshot: snapshot, path: try arguments.nextPathIfAny("PATH"), long: arguments.flag("long"),
            isDeep: arguments.flag("recursive"))
    }
}

extension ListCommand {
    func run(_ session: Session) async throws {
        let output = session.output
        let found = Mutex<[EntryReport]>([])
        let request = ListRequest(
            snapshot: snapshot.text, path: path.map(session.expanded), directory: session.workingDirectory,
            isDeep: isDeep)
        _ = try await session.list(request) { entries in
            if session.options.json {
                for entry in entries { output.result(entry, text: "") }
            } else {
                found.withLock { $0 += entries }
            }
        }
        let listing = Listing(isLong: long, time: .current)
        output.text(listing.text(found.withLock { $0 }))
    }
}
