import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud reload`: the running node goes on with the configuration as it is by now.
struct ReloadCommand: Command {
    static let definition = CommandDefinition(
        name: "reload", summary: "have the running node read its configuration again",
        options: [],
        help: """
            Usage: quloud reload [options]

            The running node begins anew with the configuration as it is by now, without anybody
            noticing but for a moment. Work under way is broken off and goes on from there. If the
            configuration is wrong, the node says so and goes on with the old one.

            Examples:
              quloud reload
            """
    ) { _ throws(UsageError) in ReloadCommand() }
}

extension ReloadCommand {
    func run(_ session: Session) async throws {
        let report = try await session.perform(ReloadRequest())
        let file = try session.existingFile()
        try session.conclude(report, text: "the node goes on with \(file)", nil)
    }
}
