import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud undelete`: bring a forgotten snapshot back.
enum UndeleteCommand {
    static let definition = CommandDefinition(
        name: "undelete", summary: "bring back a forgotten snapshot",
        options: [],
        help: """
            Usage: quloud undelete SNAPSHOT [options]

            Brings back a forgotten snapshot while holders still have its data: until `quloud prune`, and for
            some days afterwards. SNAPSHOT is an id from `quloud snapshots --forgotten`, or a prefix of one.
            Exits with status 4 if part of the snapshot has been permanently deleted.

            Examples:
              quloud undelete 3f9c
            """
    ) { arguments throws(UsageError) in
        let request = UndeleteRequest(snapshot: try arguments.next("SNAPSHOT"))
        return OperationCommand(request, outcome: { $0.text(.current) }, shortfall: { $0.loss })
    }
}
