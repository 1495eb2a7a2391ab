import QuloudCore

/// Why nothing came of a question to an event log.
package enum LogError: Error, Sendable, Equatable {
    case name(String)
    case unknown(LogName)
    /// No event has this number.
    case missing(UInt64, in: LogName)
    /// The event is in no batch that the history names yet.
    case waits(UInt64, in: LogName)
    /// What is wrong with a log that was verified, or a batch that was read.
    case damaged(LogDamage)
}

extension LogError: ExplainedError {
    package var failure: Failure {
        switch self {
        case .name(let text):
            Failure(
                .usage, "\"\(text.plain(sizeMax: 80))\" is not a valid log name",
                hint: "use up to \(LogName.countMax) letters, digits, \".\", \"_\" and \"-\", starting with a "
                    + "letter or digit")
        case .unknown(let log):
            Failure(
                .notFound, "there is no event log named \(log)", hint: "run `quloud log list` to see the event logs")
        case .missing(let number, let log):
            Failure(
                .notFound, "log \(log) has no event \(number)",
                hint: "run `quloud log list` to see which events it has")
        case .waits(let number, let log):
            Failure(
                .notFound,
                "cannot prove event \(number) of log \(log): it has not been recorded in the custody log yet",
                hint:
                    "wait a few minutes, or run `quloud log append \(Wording.argument("\(log)")) --send` to upload pending events now"
            )
        case .damaged(let damage): damage.failure
        }
    }
}
