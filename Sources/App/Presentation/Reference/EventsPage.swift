import QuloudCore
import QuloudServices

/// docs/reference/events.md, made from the tables that the program works with.
package enum EventsPage {
    package static var text: String {
        """
        # Events and findings

        Made from the source: `QULOUD_WRITE_EXAMPLE=1 swift test --filter ReferenceTests` writes it anew.

        ## Events

        What a node tells, it tells by a name that stays. In its log a line has `time`, `level`, `event`, a `message` for people and the fields below; how lines look, `[log]` says.
        Under systemd each has its priority: `journalctl -u quloud -p warning`. Those marked *kept* stay in the node's journal, the last \(JournalRule.eventsMax) of them and at most
        \(JournalRule.perNameMax) of one name, also when the node is restarted: `quloud events`. None of these names a file that is backed up, unless a reason does.

        | event | level | | what happened | fields |
        |---|---|---|---|---|
        \(events)

        | field | meaning |
        |---|---|
        \(fields)

        ## Findings

        What `quloud status` finds. When one that needs attention, or is a loss, has lasted for a minute, it is the event `finding.began`, and `finding.ended` when it is over. `[[notify]] on` takes their
        names, as it takes those of events that are kept.

        | finding | what it is |
        |---|---|
        \(findings)

        ## Messages

        What a `[[notify]]` with `command` or `webhook` gets, as one JSON object:

        | field | meaning |
        |---|---|
        | `id` | the same when a message comes twice, since nobody knew whether it had got through |
        | `time`, `since` | when it was said, and when it began: milliseconds since 1970-01-01 UTC |
        | `event` | `finding.began`, `finding.lasts` (a reminder), `finding.ended`, `test`, or the event that was asked for |
        | `severity` | `note`, `attention` or `loss`; of an event its level |
        | `host` | the name of the machine |
        | `finding`, `about` | the name from the table above, and which set, holder or friend |
        | `text`, `hint` | what is the matter, and what to do |
        | `fields` | of an event |

        With a `secret_file`, a webhook also gets `Quloud-Signature: t=SECONDS,v1=TAG`. `TAG` is the HMAC-SHA-256 of `SECONDS`, a full stop and the body, in hexadecimal digits, with the
        first line of that file as its key. Refuse what is older than some minutes: somebody may have kept it.

        """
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
