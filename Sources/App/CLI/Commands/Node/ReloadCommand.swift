import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud reload`: the running node goes on with the configuration as it is by now.
struct ReloadCommand: Command {
    static let definition = CommandDefinition(
        name: "reload", summary: "reload the running node's configuration",
        options: [],
        help: """
            Usage: quloud reload [options]

            Makes the running node reread its configuration and restart its services, which takes a moment. Work
            in progress is interrupted and then resumes. If the new configuration is invalid, the node reports
            the error and keeps the old one.

            Examples:
              quloud reload
            """
    ) { _ throws(UsageError) in ReloadCommand() }
}

extension ReloadCommand {
    func run(_ session: Session) async throws {
        try session.showConfigurationWarnings()
        let report = try await session.perform(ReloadRequest())
        let file = try session.existingFile()
        try session.conclude(report, text: "configuration reloaded from \(file)", nil)
    }
}
