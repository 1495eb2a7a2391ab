import QuloudCore

/// Why nothing came of a question to an event log.
package enum LogError: Error, Sendable, Equatable {
    case name(String)
    case unknown(LogName)
    /// No event has this number.
    case missing(UInt64, in: LogName)
    /// The event is in no batch that the history names yet.
    case waits(UInt64, in: LogName)
    case text(EventFault)
    /// What is wrong with a log that was verified, or a batch that was read.
    case damaged(LogDamage)
}

extension LogError: ExplainedError {
    package var failure: Failure {
        switch self {
        case .name(let text):
            Failure(
                .usage, "\"\(text.plain(sizeMax: 80))\" is no name for a log",
                hint:
                    "use letters, digits, \".\", \"_\" and \"-\", at most \(LogName.countMax), and a letter or digit first"
            )
        case .unknown(let log):
            Failure(.notFound, "there is no log \(log)", hint: "quloud log list shows those that there are")
        case .missing(let number, let log):
            Failure(
                .notFound, "log \(log) has no event \(number)",
                hint: "quloud log list shows the first and the last one that is there")
        case .waits(let number, let log):
            Failure(
                .notFound, "event \(number) of log \(log) is not in the history yet, so nothing proves it",
                hint: "wait some minutes, or run quloud log append \(log) --send, which sends what waits at once")
        case .text(let fault): fault.failure
        case .damaged(let damage): damage.failure
        }
    }
}
