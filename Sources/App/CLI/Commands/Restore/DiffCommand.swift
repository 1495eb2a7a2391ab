import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud diff`: what changed from one snapshot to another.
struct DiffCommand: Command {
    var from: String
    var to: String

    static let definition = CommandDefinition(
        name: "diff", summary: "show the differences between two snapshots",
        options: [],
        help: """
            Usage: quloud diff SNAPSHOT SNAPSHOT [options]

            Lists the changes from the first snapshot to the second: "+" added, "-" removed, "M" content
            modified, "T" only metadata changed (such as mode, owner or time). "(not backed up)" marks an
            entry that the second backup excluded or could not read, and that may still exist.

            Examples:
              quloud diff photos@2026-11-01 photos@latest
              quloud diff 3f9c 8b1f --json
            """
    ) { arguments throws(UsageError) in
        DiffCommand(from: try arguments.next("SNAPSHOT"), to: try arguments.next("a second SNAPSHOT"))
    }
}

extension DiffCommand {
    func run(_ session: Session) async throws {
        let output = session.output
        let report = try await session.list(CompareRequest(from: from, to: to)) { entries in
            for entry in entries { output.result(entry, text: entry.changeText) }
        }
        output.note(report.text)
    }
}
