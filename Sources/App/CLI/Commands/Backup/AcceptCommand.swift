import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud accept`: confirms that a folder is meant to be empty, or much smaller.
struct AcceptCommand: Command {
    var backup: String

    static let definition = CommandDefinition(
        name: "accept", summary: "confirm that a folder is meant to be empty, or much smaller",
        options: [],
        help: """
            Usage: quloud accept SET [options]

            A backup that finds a folder empty or much smaller exits with status 3, because a disk
            that is not mounted looks just like that. Status reports it, and retention keeps the last
            snapshot that has the files, until they are back or you accept the change.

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
