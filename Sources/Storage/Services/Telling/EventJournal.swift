import QuloudCore
import QuloudSystem
import Synchronization

/// What happened at this node, the last some thousand events, also from before it was restarted.
package final class EventJournal: Sendable {
    private struct State {
        /// The oldest first.
        var events: [JournalEvent]
        var next: Int64
    }
    private let state: Mutex<State>
    private let now: @Sendable () -> Timestamp
    private let write: @Sendable (JournalEvent) -> Void

    private static let textMax = 1000

    /// - Parameters:
    ///   - known: from earlier, the oldest first.
    ///   - write: keeps an event for later; called in their order, and may not block.
    package init(
        _ known: [JournalEvent] = [], now: @escaping @Sendable () -> Timestamp = { Timestamp(milliseconds: 0) },
        write: @escaping @Sendable (JournalEvent) -> Void = { _ in }
    ) {
        state = Mutex(State(events: JournalRule.kept(known), next: (known.map(\.number).max() ?? 0) + 1))
        (self.now, self.write) = (now, write)
    }

    /// Takes what a logger tells, as far as it is worth keeping.
    package func record(_ entry: Logger.Entry) {
        guard let event = NodeEvent(rawValue: entry.event), event.meaning.isKept else { return }
        var fields: [String: EventValue] = [:]
        for field in entry.fields { fields[field.name] = EventValue(field.value, textMax: Self.textMax) }
        let severity = EventMeaning.Severity(rawValue: entry.level.rawValue) ?? event.severity
        state.withLock { state in
            let event = JournalEvent(
                number: state.next, time: now().milliseconds, event: entry.event, severity: severity,
                text: String(entry.message.prefix(Self.textMax)), fields: fields)
            guard !JournalRule.isRepeated(event, after: state.events) else { return }
            state.next += 1
            state.events.append(event)
            if state.events.count > JournalRule.eventsMax { state.events = JournalRule.kept(state.events) }
            // Under the lock, so that what is kept is in order.
            write(event)
        }
    }

    /// The newest first.
    /// - Parameter number: only what came after the event with this number.
    package func newest(_ limit: Int, after number: Int64 = 0) -> [JournalEvent] {
        state.withLock { state in Array(state.events.reversed().prefix { $0.number > number }.prefix(max(0, limit))) }
    }

    /// The newest of a name for which `condition` holds.
    package func newest(
        _ event: NodeEvent, where condition: (JournalEvent) -> Bool = { _ in true }
    ) -> JournalEvent? {
        state.withLock { state in state.events.last { $0.is(event) && condition($0) } }
    }
}
