import QuloudCore
import QuloudEventLogs

extension LogAppendReport {
    package var text: String {
        let name = SafeText.line(log)
        if let batch, let root {
            return "log \(name) is with holders up to event \(last); batch \(batch) has the root \(root)"
        }
        return first == last
            ? "event \(last) is in log \(name)" : "events \(first) to \(last) are in log \(name)"
    }
}

extension LogEventReport {
    /// On one line, with the event as it was appended.
    package var json: String {
        "{\"event\":\(text),\"number\":\(number),\"received\":\(received),\"time\":\(time)}"
    }
}

extension [LogEventReport] {
    package func text(_ time: TimeText) -> String {
        map { "\(time.second($0.time))  \($0.number)  \(SafeText.line($0.text))\n" }.joined()
    }
}

extension [LogReport] {
    package func text(_ time: TimeText) -> String {
        var table = Table([
            ("log", .left), ("first", .right), ("last", .right), ("only here", .right), ("since", .left),
        ])
        for log in self {
            table.add([
                log.name, HumanText.number(Int(clamping: Swift.max(1, log.trimmedBefore))),
                HumanText.number(Int(clamping: log.events)), HumanText.number(Int(clamping: log.waiting)),
                log.waitsSince.map(time.relative) ?? "",
            ])
        }
        return table.text
    }
}

extension LogReport {
    package var trimText: String {
        trimmedBefore > 0
            ? "log \(name) begins with event \(trimmedBefore) now; after the next backup, \"quloud prune\" lets holders forget the others"
            : "log \(name) keeps all events: they go to holders together, and those that went before that time have later ones "
                + "beside them, or there are none"
    }
}

extension LogVerifyReport {
    package var text: String {
        let events = HumanText.count(Int(clamping: events), "event")
        var lines = [
            "compared \(events) of log \(log) in \(HumanText.count(Int(clamping: batches), "batch", "batches")) with the "
                + "history in \(HumanText.duration(Duration(reported: seconds)))",
            "the history has \(HumanText.count(Int(clamping: entries), "entry", "entries")) and the root \(root)",
            "your key signs it: \(owner). Whoever checks a proof should have that from you",
        ]
        if witnesses > 0 {
            lines.append(
                "\(HumanText.count(witnesses, "witness", "witnesses")) signed it, up to entry \(HumanText.number(cosigned))"
            )
        }
        if waiting > 0 {
            lines.append(
                "\(HumanText.count(waiting, "event")) more \(waiting == 1 ? "waits" : "wait") for holders: only this machine "
                    + "vouches for them")
        }
        return lines.joined(separator: "\n")
    }

    package var failure: Failure? {
        guard damaged > 0 else { return nil }
        let more = damaged > damages.count ? ["\(HumanText.number(damaged - damages.count)) more places"] : []
        return Failure(
            .loss, damages + more,
            hint: "what holders have and the history names is still right: queries never show anything else")
    }
}

/// What `quloud log check` found out.
package struct ProvenEventReport: Codable, Sendable, Equatable {
    package var log: String
    package var event: LogEventReport
    /// The key that signed.
    package var owner: String
    /// When the batch of the event was closed, by the owner's clock: milliseconds since 1970-01-01 UTC.
    package var closed: Int64
    /// Entries of the history that was signed.
    package var entries: UInt64

    package init(_ proven: ProvenEvent) {
        log = proven.log
        event = LogEventReport(proven.event)
        owner = proven.owner.description
        closed = proven.closedAt.milliseconds
        entries = proven.size
    }

    package func text(_ time: TimeText) -> String {
        """
        the proof holds: event \(event.number) of log \(SafeText.line(log)) is
          \(SafeText.line(event.text))
        and happened by its own word at \(time.second(event.time)), came to the node at \(time.second(event.received))
        and into the history by \(time.second(closed)), signed by \(owner)
        """
    }
}
