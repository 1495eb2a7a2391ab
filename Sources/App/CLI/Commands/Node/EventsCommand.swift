import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud events`: what happened at this node.
struct EventsCommand: Command {
    var limit: Int?
    var after: Int?

    static let definition = CommandDefinition(
        name: "events", summary: "tell what happened at this node, the newest first",
        options: [Option("last", value: "N"), Option("after", value: "NUMBER")],
        help: """
            Usage: quloud events [options]

            Lists backups, audits, drills, what went wrong and what was put right, the newest first, also
            from before the node was restarted. Each has a name that stays; "!" marks what deserves a
            look. docs/reference/events.md explains them all.

            Options:
              --last N            how many at most, 1 to 3000 (default: 30)
              --after NUMBER      only what came after the event with this number, see --json

            Examples:
              quloud events
              quloud events --last 500 --json
            """
    ) { arguments throws(UsageError) in
        EventsCommand(
            limit: try arguments.number("last", in: 1...JournalRule.eventsMax),
            after: try arguments.number("after", in: 0...Int.max))
    }
}

extension EventsCommand {
    func run(_ session: Session) async throws {
        let events = try await session.perform(EventsRequest(limit: limit ?? 30, after: Int64(after ?? 0)))
        session.output.result(events, text: events.text(.current))
    }
}
