import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud notify test`: whether messages get through.
struct NotifyCommand: Command {
    var names: [String] = []

    static let definition = CommandDefinition(
        name: "notify", summary: "try whether you will be told when something is wrong",
        options: [],
        help: """
            Usage: quloud notify test [NAME...] [options]

            Sends a test message to everybody whom a [[notify]] of the configuration names, by the same
            way that real ones take, and says what came of it. Exit status 1: one did not get through.

            Examples:
              quloud notify test
              quloud notify test phone
            """
    ) { arguments throws(UsageError) in
        let action = try arguments.next("test")
        guard action == "test" else {
            throw UsageError("notify does not know \"\(action)\"", hint: arguments.helpHint)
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
