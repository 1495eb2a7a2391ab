import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud undelete`: bring a forgotten snapshot back.
struct UndeleteCommand: Command {
    var snapshot: SnapshotSelector

    static let definition = CommandDefinition(
        name: "undelete", summary: "bring a forgotten snapshot back",
        options: [],
        help: """
            Usage: quloud undelete SNAPSHOT [options]

            Brings a forgotten snapshot back, as long as holders have its chunks: at least until
            "quloud prune", and for some days after it. SNAPSHOT is an id from "quloud snapshots
            --forgotten", or the beginning of one. Exit status 4: part of it is gone for good.

            Examples:
              quloud undelete 3f9c
            """
    ) { arguments throws(UsageError) in
        UndeleteCommand(snapshot: SnapshotSelector(try arguments.next("SNAPSHOT")))
    }
}

extension UndeleteCommand {
    func run(_ session: Session) async throws {
        let report = try await session.perform(UndeleteRequest(snapshot: snapshot.text))
        try session.conclude(report, text: report.text(.current), report.loss)
    }
}
