import QuloudCore

/// What stays in a journal that may not grow without end. Events that come often do not push out the others.
package enum JournalRule {
    package static let eventsMax = 3000
    package static let perNameMax = 300
    /// The same, word for word, is written down once in so many milliseconds.
    static let repeatAfter: Int64 = 3_600_000

    /// - Parameter events: the oldest first.
    package static func kept(_ events: [JournalEvent]) -> [JournalEvent] {
        var counts: [String: Int] = [:]
        var kept: [JournalEvent] = []
        for event in events.reversed() where kept.count < eventsMax {
            counts[event.event, default: 0] += 1
            if counts[event.event, default: 0] <= perNameMax { kept.append(event) }
        }
        return kept.reversed()
    }

    /// - Parameter events: the oldest first.
    static func isRepeated(_ event: JournalEvent, after events: [JournalEvent]) -> Bool {
        // News end what was said before: a backup that fails, succeeds and fails is told thrice.
        guard event.severity >= .warning,
            let last = events.last(where: { $0.fields["set"] == event.fields["set"] && $0.family == event.family })
        else { return false }
        return last.event == event.event && last.text == event.text && last.fields == event.fields
            && (0..<repeatAfter).contains(event.time - last.time)
    }
}

extension JournalEvent {
    /// "backup" of "backup.finished".
    fileprivate var family: Substring { event.prefix { $0 != "." } }
}
