import QuloudCore
import QuloudPresentation
import QuloudServices

/// docs/reference/events.md, made from the tables that the program works with.
enum EventsPage {
    static var text: String {
        """
        # Findings, metrics and output

        <!-- Generated: QULOUD_WRITE_EXAMPLE=1 swift test --filter ReferenceTests -->

        ## Exit codes

        | Code | Meaning | Causes and remedies |
        |---|---|---|
        \(exitCodes)

        ## JSON output

        With `--json`, a command writes its result to standard output, one JSON value per line, and errors to standard
        error as `{"error", "hint", "code"}`. The errors of [jobs](../spec/protocol/jobs.md#errors) and of
        [rooms and tables](../spec/protocol/rooms.md#errors) also have a stable `name`.

        [output.schema.json](output.schema.json) describes the fields of each command's report as a JSON Schema. The
        Debian package installs it in `/usr/share/doc/quloud/docs/reference`. `quloud log query` and `quloud log tail`
        print events as the [HTTP API](api.md#logs-databases-and-objects) does.

        ## Events

        Event names are stable across versions. Each line of the daemon log has `time`, `level`, `event`, a
        human-readable `message` and the fields listed below; `[log]` sets the format. Under systemd, each line
        also has a priority, so `journalctl -u quloud -p warning` shows only problems.

        Events marked *kept* are also saved in the node's journal, which survives restarts. `quloud events` shows
        it. The journal holds the last \(JournalRule.eventsMax) events, and at most \(JournalRule.perNameMax) with \
        the same name.
        Kept events do not name backed-up files, except as part of an error message.

        | event | level | journal | meaning | fields |
        |---|---|---|---|---|
        \(events)

        | field | meaning |
        |---|---|
        \(fields)

        ## Findings

        Findings are the problems and notes that `quloud status` reports. When a finding with the severity
        `attention` or `loss` has lasted for a minute, the node logs `finding.began`, followed by `finding.ended`
        once it is resolved. `[[notify]] on` accepts the names of findings and of kept events.

        | finding | meaning |
        |---|---|
        \(findings)

        ## Messages

        A `[[notify]]` channel with `command` or `webhook` receives each message as one JSON object:

        | field | meaning |
        |---|---|
        | `id` | identifies the message; unchanged if it is sent again because delivery was not confirmed |
        | `time`, `since` | the time of the message and the start of the problem, in milliseconds since 1970-01-01 UTC |
        | `event` | `finding.began`, `finding.lasts` (a reminder), `finding.ended`, `test`, or an event listed in `on` |
        | `severity` | `note`, `attention` or `loss`; for an event, its level |
        | `host` | the name of the machine |
        | `finding`, `about` | the name from the table above, and the set or member that it concerns |
        | `text`, `hint` | the problem, and what to do about it |
        | `fields` | the fields of an event |

        With a `secret_file`, a webhook request also has the header `Quloud-Signature: t=SECONDS,v1=TAG`. `TAG` is
        the hexadecimal HMAC-SHA-256 of `SECONDS`, a full stop and the body, keyed with the first line of that file.
        To prevent replays, reject requests that are more than a few minutes old.

        \(MetricsPage.text)
        """
    }

    private static var exitCodes: String {
        ExitStatus.all.map { "| \($0.code) | \($0.meaning) | \($0.details) |" }.joined(separator: "\n")
    }

    private static var events: String {
        NodeEvent.allCases.map { event in
            let meaning = event.meaning
            let fields = meaning.fields.map { "`\($0.rawValue)`" }.joined(separator: ", ")
            return
                "| `\(event.rawValue)` | \(meaning.severity.rawValue) | \(meaning.isKept ? "kept" : "") | \(meaning.text) | \(fields) |"
        }.joined(separator: "\n")
    }

    private static var fields: String {
        EventField.allCases.map { "| `\($0.rawValue)` | \($0.meaning) |" }.joined(separator: "\n")
    }

    private static var findings: String {
        Finding.Name.allCases.map { "| `\($0.rawValue)` | \($0.meaning) |" }.joined(separator: "\n")
    }
}
