/// How a log is to go on whose numbers the history has given to other events. Working that out takes time, in which programs append.
package struct LogRestart: Sendable {
    private let log: SpooledLog
    private let waiting: [WaitingEvent]
    private let events: [LogEvent]
    /// The first batch that makes way.
    package let batch: UInt64
    /// What the history has instead.
    package let learnt: [SpooledBatch]

    /// - Parameters:
    ///   - log: as it was when the work began.
    ///   - waiting: what waited then.
    ///   - batch: the first one that makes way.
    ///   - events: what takes the place of both.
    ///   - learnt: batches that come before them.
    package init(
        _ log: SpooledLog, waiting: [WaitingEvent], from batch: UInt64, with events: [LogEvent],
        behind learnt: [SpooledBatch] = []
    ) {
        self.learnt = learnt
        (self.log, self.waiting, self.batch, self.events) = (log, waiting, batch, events)
    }

    package var name: LogName { log.name }

    /// What is to wait, with all that was appended since; `nil` when anything else happened to the log.
    package func events(in now: SpooledLog, waiting current: [WaitingEvent]) -> [LogEvent]? {
        guard now.batches == log.batches, now.batched == log.batched, now.learnt == log.learnt,
            current.starts(with: waiting)
        else {
            return nil
        }
        return events + current.dropFirst(waiting.count).map(\.whole)
    }
}
