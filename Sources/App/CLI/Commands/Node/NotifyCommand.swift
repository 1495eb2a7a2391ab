import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud notify test`: whether messages get through.
struct NotifyCommand: Command {
    var names: [String] = []

    static let definition = CommandDefinition(
        name: "notify", summary: "send a test notification",
        options: [],
        help: """
            Usage: quloud notify test [NAME...] [options]

            Sends a test message through each [[notify]] channel in the configuration, the same way as a real
            one, and reports the results. NAME limits the test to the channel with that name; a channel without
            a name is named after its kind, such as "mail". Exits with status 1 if any delivery fails.

            Examples:
              quloud notify test
              quloud notify test mail
            """
    ) { arguments throws(UsageError) in
        let action = try arguments.next("test")
        guard action == "test" else {
            throw UsageError("notify: unknown action \"\(action)\"", hint: arguments.helpHint)
        }
        var command = NotifyCommand()
        while let name = try arguments.nextIfAny("NAME") { command.names.append(name) }
        return command
    }
}

extension NotifyCommand {
    func run(_ session: Session) async throws {
        let reports = try await session.perform(NotifyTestRequest(names: names))
        try session.conclude(reports, text: reports.text, reports.shortfall)
    }
}
