import QuloudCore

/// The last piece of work of a kind that came to its end.
package struct RunReport: Codable, Sendable, Equatable {
    /// The kind of work, as in event names: "backup", "audit", "heal", "drill", "prune" or "restore".
    package var kind: String
    /// The backup set; empty if there is none.
    package var set: String
    package var finishedAt: Int64
    package var seconds: Double

    /// By kind and set.
    static func last(in journal: EventJournal) -> [RunReport] {
        var runs: [RunReport] = []
        for event in journal.newest(JournalRule.eventsMax) {
            guard event.event.hasSuffix(".finished"), let seconds = event[.seconds]?.double else { continue }
            let kind = String(event.event.dropLast(".finished".count))
            let run = RunReport(kind: kind, set: event[.set]?.text ?? "", finishedAt: event.time, seconds: seconds)
            if !runs.contains(where: { $0.kind == run.kind && $0.set == run.set }) { runs.append(run) }
        }
        return runs.sorted { ($0.kind, $0.set) < ($1.kind, $1.set) }
    }
}
