import QuloudCore

/// Events that are looked for in a log, where they may have other numbers. Equal ones are counted: a program may say the same twice in one moment.
struct EventTally: Sendable {
    private let events: [LogEvent]
    /// How many of each are not found yet.
    private var sought: [Likeness: Int] = [:]

    private struct Likeness: Hashable {
        let receivedAt: Timestamp
        let text: [UInt8]
        init(_ event: LogEvent) { (receivedAt, text) = (event.receivedAt, event.text) }
    }

    init(_ events: [LogEvent]) {
        self.events = events
        for event in events { sought[Likeness(event), default: 0] += 1 }
    }

    /// When they happened; `nil` when there are none.
    var times: ClosedRange<Timestamp>? {
        let times = events.lazy.map(\.happenedAt)
        return times.min().flatMap { first in times.max().map { first...$0 } }
    }

    /// True when it is one of those that were not found yet.
    @discardableResult
    mutating func find(_ event: LogEvent) -> Bool {
        guard let count = sought[Likeness(event)], count > 0 else { return false }
        sought[Likeness(event)] = count - 1
        return true
    }

    /// Those that were not found, in their order.
    var rest: [LogEvent] {
        var left = self
        return events.reversed().filter { left.find($0) }.reversed()
    }
}
