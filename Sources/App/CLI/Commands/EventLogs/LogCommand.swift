import QuloudCore
import QuloudEventLogs
import QuloudPresentation
import QuloudServices
import QuloudSystem

/// `quloud log`: event logs that nobody can rewrite unseen.
enum LogCommand {
    static let definition = CommandDefinition(
        name: "log", summary: "write, query and verify tamper-evident event logs",
        options: [
            Option("text"), Option("send"), Option("from", value: "TIME", alias: "since"),
            Option("to", value: "TIME", alias: "until"),
            Option("where", value: "KEY=VALUE", isRepeatable: true), Option("limit", value: "N"),
            Option("last", value: "N"), Option("follow", letter: "f"), Option("before", value: "TIME"),
            Option("owner", value: "KEY"), Option("witness", value: "KEY", isRepeatable: true),
        ],
        help: """
            Usage: quloud log append NAME [JSON] [--text] [--send]
                   quloud log query NAME [--from TIME] [--to TIME] [--where KEY=VALUE]... [--limit N]
                   quloud log tail NAME [-f] [--last N] [--where KEY=VALUE]...
                   quloud log list
                   quloud log verify NAME
                   quloud log prove NAME NUMBER
                   quloud log check FILE [--owner KEY] [--witness KEY]...
                   quloud log trim NAME --before TIME

            append      append a JSON object as an event, or one per line of standard input. Events are on the
                        local disk when the command returns; they are uploaded to holders soon after, encrypted
                        like backups
            query       show events by time or by field value, such as "user.name=ada"
            tail        show the latest events; -f waits for more
            list        list the event logs
            verify      check every event against the signed, append-only custody log
            prove       print a proof that an uploaded event is in the log, unchanged
            check       verify such a proof against its signatures, offline and on any machine
            trim        permanently remove events received before a given time, in whole batches

            Options:
              --text              append: store lines that are not JSON as {"text": "..."}; a line over
                                  256 KiB is split into several events, marked "continues": true
              --send              append: upload pending events now, and wait until holders have stored them
              --from TIME         query: start of the time range. For example "2026-11-01", "2026-11-01T14:30",
                                  "yesterday 14:00", or "2h" for two hours ago
              --to TIME           query: end of the time range, in the same formats. Aliases: --since, --until
              --where KEY=VALUE   query, tail: show only events with this field value; can be repeated
              --limit N           query: show at most N events
              --last N            tail: start with the last N events (default: 10)
              --follow, -f        tail: keep printing new events as they arrive
              --before TIME       trim: keep events from this time on
              --owner KEY         check: require a signature by this public key
              --witness KEY       check: require a cosignature by this witness; can be repeated.
                                  `quloud holdings` on the witness shows its key

            Examples:
              quloud log append house --text "the garage is open" --send
              quloud log prove house 1 > door.proof
              quloud log check door.proof
              journalctl -f -o json | quloud log append journal
              quloud log query journal --from 2h --where SYSLOG_IDENTIFIER=sshd
            """
    ) { arguments throws(UsageError) in
        let action = try arguments.next("ACTION")
        let homes = [
            "text": ["append"], "send": ["append"], "from": ["query"], "to": ["query"], "where": ["query", "tail"],
            "limit": ["query"], "last": ["tail"], "follow": ["tail"], "before": ["trim"], "owner": ["check"],
            "witness": ["check"],
        ]
        try arguments.require(homes, for: action)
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
        case "list":
            return OperationCommand(
                LogsRequest(), list: { $0.text(.current) },
                orNote: "no event logs yet; start one with `quloud log append NAME '{\"text\":\"hello\"}'`")
        case "verify":
            let request = LogVerifyRequest(log: try arguments.log())
            return OperationCommand(request, outcome: { $0.text }, shortfall: { $0.failure })
        case "prove":
            let log = try arguments.log()
            let text = try arguments.next("NUMBER")
            guard let number = UInt64(text), number > 0 else {
                throw UsageError(
                    "\"\(text)\" is not a valid event number",
                    hint: "run `quloud log query \(Wording.argument("\(log)"))` to see the event numbers")
            }
            return LogProveCommand(log: log, number: number)
        case "check":
            return LogCheckCommand(
                file: try arguments.nextPath("FILE"), owner: try arguments.owner(), witnesses: try arguments.witnesses()
            )
        case "trim":
            let log = try arguments.log()
            try arguments.requireUnambiguous("before")
            guard let moment = try arguments.moment("before") else {
                throw UsageError("log trim needs --before", hint: "add --before TIME, for example --before 2025-01-01")
            }
            let request = LogTrimRequest(log: log, before: moment.lowerBound.milliseconds)
            return OperationCommand(request, result: { $0.trimText })
        default:
            throw arguments.unknown(action: action)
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

    fileprivate func fields() throws(UsageError) -> [[String]] {
        var fields: [[String]] = []
        for given in values("where") {
            let parts = given.exactText?.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false) ?? []
            guard parts.count == 2, !parts[0].isEmpty else {
                throw UsageError(
                    "--where: \"\(given)\" is not of the form KEY=VALUE", hint: "use a condition such as level=error")
            }
            fields.append(parts.map { String($0) })
        }
        return fields
    }

    fileprivate func witnesses() throws(UsageError) -> [NoteKey] {
        var keys: [NoteKey] = []
        for text in values("witness").map(\.text) {
            guard let key = NoteKey(text: text), key.kind == .cosignature else {
                throw UsageError(
                    "--witness: \"\(text)\" is not a witness key",
                    hint: "pass the key that `quloud holdings` prints on the witness")
            }
            if !keys.contains(key) { keys.append(key) }
        }
        return keys
    }

    fileprivate func owner() throws(UsageError) -> HeadKey? {
        guard let text = value("owner") else { return nil }
        guard let key = HeadKey(hex: text) else {
            throw UsageError(
                "--owner: \"\(text)\" is not a valid public key",
                hint: "pass the 64 hexadecimal digits that `quloud log verify NAME` prints on the owner's node")
        }
        return key
    }
}
