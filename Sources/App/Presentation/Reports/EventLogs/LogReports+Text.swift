import QuloudCore
import QuloudEventLogs

extension LogAppendReport {
    package var text: String {
        let name = SafeText.line(log)
        if let batch, let root {
            return "log \(name) is uploaded up to event \(last); batch \(batch) has root hash \(root)"
        }
        return first == last
            ? "appended event \(last) to log \(name)" : "appended events \(first) to \(last) to log \(name)"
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
            ("log", .left), ("first", .right), ("last", .right), ("not uploaded", .right), ("waiting since", .left),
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
            ? "log \(name) now starts at event \(trimmedBefore); after the next backup, run `quloud prune` to release "
                + "the earlier events"
            : "nothing was trimmed from log \(name): events are removed in whole batches, and no uploaded batch is "
                + "entirely older than that time"
    }
}

extension LogVerifyReport {
    package var text: String {
        let events = HumanText.count(Int(clamping: events), "event")
        var lines = [
            "compared \(events) of log \(log) (\(HumanText.count(Int(clamping: batches), "batch", "batches"))) "
                + "with the custody log in \(HumanText.duration(Duration(reported: seconds)))",
            "the custody log has \(HumanText.count(Int(clamping: entries), "entry", "entries")) and root hash \(root)",
            "it is signed with your public key \(owner); give this key to anyone who checks a proof",
        ]
        if witnesses > 0 {
            lines.append(
                "\(HumanText.count(witnesses, "witness", "witnesses")) cosigned it, "
                    + "up to entry \(HumanText.number(cosigned))")
        }
        if waiting > 0 {
            lines.append(
                "\(HumanText.count(waiting, "more event is", "more events are")) only on this machine, "
                    + "waiting to be uploaded")
        }
        return lines.joined(separator: "\n")
    }

    package var failure: Failure? {
        guard damaged > 0 else { return nil }
        let more =
            damaged > damages.count
            ? [HumanText.count(damaged - damages.count, "more mismatch", "more mismatches")] : []
        return Failure(
            .loss, damages + more,
            hint: "batches on holders that match the custody log are still valid, and queries return nothing else")
    }
}

/// What `quloud log check` found out.
package struct ProvenEventReport: Codable, Sendable, Equatable {
    /// The name of the event log.
    package var log: String
    /// The event that the proof covers.
    package var event: LogEventReport
    /// The public key of the owner who signed the proof.
    package var owner: String
    /// When the event's batch was closed, by the owner's clock, in milliseconds since 1970-01-01 UTC.
    package var closed: Int64
    /// The number of entries in the signed custody log.
    package var entries: UInt64
    /// The nodes in whose names the custody log is cosigned.
    package var cosigners: [String]
    /// For each witness whose key was given, when it cosigned. Only these cosignatures were checked.
    package var witnessed: [Int64]

    package init(_ proven: ProvenEvent) {
        log = proven.log
        event = LogEventReport(proven.event)
        owner = proven.owner.description
        closed = proven.closedAt.milliseconds
        entries = proven.size
        (cosigners, witnessed) = (proven.cosigners.map(\.description), proven.witnessed.map(\.milliseconds))
    }

    package func text(_ time: TimeText) -> String {
        """
        the proof is valid: event \(event.number) of log \(SafeText.line(log)) is
          \(SafeText.line(event.text))
        it is dated \(time.second(event.time)), reached the node at \(time.second(event.received))
        and was in the custody log by \(time.second(closed)), signed by \(owner)
        \(witnesses(time))
        """
    }

    private func witnesses(_ time: TimeText) -> String {
        if let last = witnessed.max() {
            return
                "\(HumanText.count(witnessed.count, "witness", "witnesses")) whose key you gave had cosigned that log by \(time.second(last))"
        }
        guard !cosigners.isEmpty else {
            return "no witness has cosigned this proof, so it rests on the owner's word alone"
        }
        return
            "it has \(HumanText.count(cosigners.count, "cosignature")) of witnesses, not checked: add --witness KEY, "
            + "with the key from `quloud holdings` on a witness"
    }
}
