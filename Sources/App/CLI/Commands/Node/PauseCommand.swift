import QuloudPresentation
import QuloudServices

/// `quloud pause` and `quloud resume`: whether the running node does anything by itself.
enum PauseCommand {
    static let definition = CommandDefinition(
        name: "pause", summary: "pause background work for a while",
        options: [],
        help: """
            Usage: quloud pause DURATION [options]

            Stops the running node from starting backups, audits, drills and repairs for DURATION. Such work
            that is running is interrupted and resumes later, also if it was started in the web UI. The node
            still runs your commands and restores, stores and serves members' data, and renews your leases.
            The pause outlasts a restart, but work that was started in the web UI does not. `quloud resume`
            ends the pause. For one operation, see `quloud help operations`.

            Examples:
              quloud pause 2h
              quloud pause 3d
            """
    ) { arguments throws(UsageError) in
        let text = try arguments.phrase("DURATION")
        let duration = try arguments.duration(text, as: "DURATION", in: .seconds(1) ... .days(30))
        return pause(for: duration)
    }

    static let resumeDefinition = CommandDefinition(
        name: "resume", summary: "resume background work after a pause",
        options: [],
        help: """
            Usage: quloud resume [options]

            Ends a pause started with `quloud pause`. Each job that was missed during the pause runs once.

            Examples:
              quloud resume
            """
    ) { _ throws(UsageError) in pause(for: nil) }

    /// - Parameter duration: nil resumes.
    private static func pause(for duration: Duration?) -> any Command {
        OperationCommand(PauseRequest(for: duration), outcome: { $0.hold?.text(.current) ?? "background work resumed" })
    }
}
