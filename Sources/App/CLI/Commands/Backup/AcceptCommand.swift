import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud accept`: confirms that a folder is meant to be empty, or much smaller.
struct AcceptCommand: Command {
    var backup: String

    static let definition = CommandDefinition(
        name: "accept", summary: "confirm that a folder is meant to be empty or much smaller",
        options: [],
        help: """
            Usage: quloud accept SET [options]

            A backup exits with status 3 if a folder is suddenly empty or much smaller, because that can mean
            that a disk is not mounted. Until the files are back or you accept the change, `quloud status`
            reports it and the retention policy keeps the last snapshot that has the files.

            For a backup without a set, give the absolute path of one of its folders.

            Examples:
              quloud accept photos
              quloud accept /home/ada/Downloads
            """
    ) { arguments throws(UsageError) in AcceptCommand(backup: try arguments.next("SET")) }

    func run(_ session: Session) async throws {
        let report = try await session.perform(AcceptRequest(backup))
        session.output.result(report, text: report.text(.current))
    }
}
