import QuloudCore
import QuloudEventLogs
import QuloudPresentation
import QuloudServices
import QuloudSystem

/// `quloud log`: event logs that nobody can rewrite unseen.
enum LogCommand {
    static let definition = CommandDefinition(
        name: "log", summary: "keep event logs that nobody can rewrite unseen",
        options: [
            Option("text"), Option("send"), Option("from", value: "TIME"), Option("to", value: "TIME"),
            Option("where", value: "KEY=VALUE", isRepeatable: true), Option("limit", value: "N"),
            Option("last", value: "N"), Option("follow", letter: "f"), Option("before", value: "TIME"),
            Option("owner", value: "KEY"),
        ],
        help: """
            Usage: quloud log append NAME [JSON] [--text] [--send]
                   quloud log query NAME [--from TIME] [--to TIME] [--where KEY=VALUE]... [--limit N]
                   quloud log tail NAME [-f] [--last N] [--where KEY=VALUE]...
                   quloud log list
                   quloud log verify NAME
                   quloud log prove NAME NUMBER
                   quloud log check FILE [--owner KEY]
                   quloud log trim NAME --before TIME

            append      adds an event, a JSON object, or one from each line of standard input. Events are
                        on this disk when the command answers, and soon at holders, sealed like backups
            query       shows the events of a time, or with a value in a field: "user.name=ada"
            tail        shows the last events; -f waits for more
            list        lists the logs
            verify      compares every event with the history, which is signed and never rewritten
            prove       writes a proof that an event stands in the log as it is; check holds it against
                        the signatures, on any machine and without a network
            trim        lets events go that came before a time

            Options:
              --text              append: takes lines that are no JSON as {"text": "..."}; a line
                                  over 256 KiB becomes several events, marked "continues": true
              --send              append: sends what waits at once, and returns when holders have it
              --from TIME         query: "2026-11-01", "2026-11-01T14:30", "yesterday 14:00", or how long
                                  ago: "2h"
              --to TIME           query: the same, for the end
              --where KEY=VALUE   query, tail: only events with this value; repeat it for more conditions
              --limit N           query: shows so many events at most
              --last N            tail: begins so many events before the end (default: 10)
              --follow, -f        tail: goes on with what comes
              --before TIME       trim: the first moment that is kept
              --owner KEY         check: the key that has to have signed

            Examples:
              quloud log append house --text "the garage is open"
              journalctl -f -o json | quloud log append journal
              quloud log query house --from 2h --where door=garage
              quloud log prove house 12 > door.proof
            """
    ) { arguments throws(UsageError) in
        let action = try arguments.next("ACTION")
        let homes = [
            "text": ["append"], "send": ["append"], "from": ["query"], "to": ["query"], "where": ["query", "tail"],
            "limit": ["query"], "last": ["tail"], "follow": ["tail"], "before": ["trim"], "owner": ["check"],
        ]
        for (option, homes) in homes.sorted(by: { $0.key < $1.key })
        where arguments.flag(option) && !homes.contains(action) {
            throw UsageError("--\(option) belongs to log \(homes.joined(separator: " and "))", hint: arguments.helpHint)
        }
        switch action {
        case "append":
            return LogAppendCommand(
                log: try arguments.log(), event: try arguments.nextIfAny("JSON"), takesText: arguments.flag("text"),
                waits: arguments.flag("send"))
        case "query":
            return LogQueryCommand(
                log: try arguments.log(), from: try arguments.moment("from")?.lowerBound,
                to: try arguments.moment("to")?.upperBound, fields: try arguments.fields(),
                limit: try arguments.number("limit", in: 1...Int.max))
        case "tail":
            return LogTailCommand(
                log: try arguments.log(), last: try arguments.number("last", in: 0...1_000_000) ?? 10,
                fields: try arguments.fields(), follows: arguments.flag("follow"))
        case "list": return LogListCommand()
        case "verify": return LogVerifyCommand(log: try arguments.log())
        case "prove":
            let log = try arguments.log()
            let text = try arguments.next("NUMBER")
            guard let number = UInt64(text), number > 0 else {
                throw UsageError("\"\(text)\" is no number of an event", hint: "quloud log query shows them")
            }
            return LogProveCommand(log: log, number: number)
        case "check": return LogCheckCommand(file: try arguments.nextPath("FILE"), owner: try arguments.owner())
        case "trim":
            let log = try arguments.log()
            if let ambiguity = arguments.value("before").flatMap(DurationText.ambiguity) {
                throw UsageError("--before: \(ambiguity)", hint: "nothing was trimmed")
            }
            guard let moment = try arguments.moment("before") else {
                throw UsageError("log trim needs --before", hint: "add --before TIME, for example --before 2025-01-01")
            }
            return LogTrimCommand(log: log, before: moment.lowerBound)
        default:
            throw UsageError("log does not know \"\(action)\"", hint: arguments.helpHint)
        }
    }
}

extension Arguments {
    fileprivate mutating func log() throws(UsageError) -> String {
        let text = try next("NAME")
        do throws(LogError) { return try LogName(text).text } catch {
            throw UsageError(error.failure.message, hint: error.failure.hint ?? "")
        }
    }

    /// By the clock of whoever types it: the node may be in another time zone.
    func moment(_ name: String) throws(UsageError) -> Range<Timestamp>? {
        guard let text = value(name) else { return nil }
        guard let span = WallTime.span(text, now: Timestamp(milliseconds: TimeText.current.now)) else {
            throw UsageError(
                "--\(name): \"\(text)\" is no time",
                hint: "write for example 2026-11-01, 2026-11-01T14:30, 2026-11-01T14:30:05Z or 2h for two hours ago")
        }
        return span
    }

    fileprivate func fields() throws(UsageError) -> [[String]] {
        var fields: [[String]] = []
        for given in values("where") {
            let parts = given.exactText?.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false) ?? []
            guard parts.count == 2, !parts[0].isEmpty else {
                throw UsageError("--where: \"\(given)\" is no condition", hint: "write for example --where level=error")
            }
            fields.append(parts.map { String($0) })
        }
        return fields
    }

    fileprivate func owner() throws(UsageError) -> HeadKey? {
        guard let text = value("owner") else { return nil }
        guard let key = HeadKey(hex: text) else {
            throw UsageError("--owner: \"\(text)\" is no key", hint: "it has 64 hexadecimal digits")
        }
        return key
    }
}
