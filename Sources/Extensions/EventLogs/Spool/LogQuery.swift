import QuloudCore

/// Which events of a log somebody wants to see.
package struct LogQuery: Sendable, Equatable {
    package let log: LogName
    /// When they happened: from this moment on, and before that one.
    package var from: Timestamp?
    package var to: Timestamp?
    /// Each of them has to be in an event.
    package var fields: [LogField] = []

    package init(_ log: LogName) { self.log = log }

    package func wants(_ event: LogEvent) -> Bool {
        guard isInTime(event.happenedAt...event.happenedAt) else { return false }
        guard !fields.isEmpty else { return true }
        guard let text = try? EventText(event.text) else { return false }
        return fields.allSatisfy(text.fields.has)
    }

    /// False when none of its events is wanted.
    package func mayWant(_ batch: SpooledBatch) -> Bool {
        isInTime(batch.entry.times) && fields.allSatisfy(batch.seen.mayHave)
    }

    private func isInTime(_ times: ClosedRange<Timestamp>) -> Bool {
        (from.map { times.upperBound >= $0 } ?? true) && (to.map { times.lowerBound < $0 } ?? true)
    }
}
