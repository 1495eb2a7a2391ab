import QuloudPresentation
import QuloudServices

/// `quloud reload`: the running node goes on with the configuration as it is by now.
struct ReloadCommand: Command {
    static let definition = CommandDefinition(
        name: "reload", summary: "reload the running node's configuration",
        options: [],
        help: """
            Usage: quloud reload [options]

            Makes the running node reread its configuration, and returns once it is in effect. Most settings
            apply to running work. Others restart only the part of the node that they belong to, and the
            command names it. If the new configuration is invalid, or a part cannot start with it, the node
            keeps the old one.

            Examples:
              quloud reload
            """
    ) { _ throws(UsageError) in ReloadCommand() }
}

extension ReloadCommand {
    func run(_ session: Session) async throws {
        try session.showConfigurationWarnings()
        let report = try await session.perform(ReloadRequest())
        // An old copy of the file may have been put back.
        for name in report.removedSets ?? [] {
            session.output.warning("the configuration no longer has the set \(name), so it is not backed up any more")
        }
        let file = try session.existingFile()
        try session.conclude(
            report, text: report.text.replacing("reloaded", with: "reloaded from \(file)", maxReplacements: 1), nil)
    }
}
