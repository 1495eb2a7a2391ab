import QuloudCore

/// The event logs of an owner's node.
package struct EventLogs: Sendable {
    package let spool: any LogSpool
    package let rules: LogRules
    let appender: LogAppender
    /// Lets one at a time send.
    let sender = ByteGate(capacity: 1)

    package init(_ spool: any LogSpool, _ rules: LogRules, time: any TimeSource) {
        self.spool = spool
        self.rules = rules
        appender = LogAppender(spool, time)
    }
}
