import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices
import QuloudSystem

/// `quloud pause` and `quloud resume`: whether the running node does anything by itself.
struct PauseCommand: Command {
    /// nil: goes on.
    var duration: Duration?

    static let definition = CommandDefinition(
        name: "pause", summary: "keep the node from doing anything by itself for a while",
        options: [],
        help: """
            Usage: quloud pause DURATION [options]

            For so long the running node begins no backup, audit, drill or healing by itself; what is
            under way is broken off and goes on from there later. What you ask for is done all the
            same, chunks of others are kept and given back, and the leases of yours are renewed.
            "quloud resume" ends it, and so does a restart of the node.

            Examples:
              quloud pause 2h
              quloud pause 3d
            """
    ) { arguments throws(UsageError) in
        let text = try arguments.next("DURATION")
        guard let duration = DurationText.parse(text), duration > .zero, duration <= .seconds(30 * 86_400) else {
            throw UsageError("\"\(text)\" is not a duration of up to 30d", hint: "write for example 2h")
        }
        return PauseCommand(duration: duration)
    }

    static let resumeDefinition = CommandDefinition(
        name: "resume", summary: "let the node go on after a pause",
        options: [],
        help: """
            Usage: quloud resume [options]

            Ends what "quloud pause" began. What was missed meanwhile is made up for, once.

            Examples:
              quloud resume
            """
    ) { _ throws(UsageError) in PauseCommand() }
}

extension PauseCommand {
    func run(_ session: Session) async throws {
        let report = try await session.perform(PauseRequest(for: duration))
        try session.conclude(report, text: report.hold?.text(.current) ?? "the node goes on by itself", nil)
    }
}
