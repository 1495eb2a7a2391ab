import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud events`: what happened at this node.
enum EventsCommand {
    static let definition = CommandDefinition(
        name: "events", summary: "list recent events on this node",
        options: [Option("last", value: "N"), Option("after", value: "NUMBER")],
        help: """
            Usage: quloud events [options]

            Lists backups, audits, drills, problems and their resolution, newest first. The list survives
            restarts. Each event has a stable name, explained in docs/reference/events.md; "!" marks events
            that deserve attention.

            Options:
              --last N            show at most N events, 1 to 3000 (default: 30)
              --after NUMBER      show only events after this one (--json shows the numbers)

            Examples:
              quloud events
              quloud events --last 500 --json
            """
    ) { arguments throws(UsageError) in
        let limit = try arguments.number("last", in: 1...JournalRule.eventsMax) ?? 30
        let after = try arguments.number("after", in: 0...Int.max) ?? 0
        return OperationCommand(EventsRequest(limit: limit, after: Int64(after)), result: { $0.text(.current) })
    }
}
