import QuloudCore

/// The event logs of an owner's node.
package struct EventLogs: Sendable {
    package let spool: any LogSpool
    package let rules: LogRules
    let appender: LogAppender
    /// Lets one at a time send.
    let sender = AsyncLock()

    package init(_ spool: any LogSpool, _ rules: LogRules, time: any TimeSource) {
        self.spool = spool
        self.rules = rules
        appender = LogAppender(spool, time)
    }
}

extension EventLogs {
    /// The logs with events that only this machine has.
    func unsent() async throws -> Set<LogName> {
        let waiting = try await spool.logs().filter { $0.waiting > 0 }.map(\.name)
        let underWay = try await spool.unrecorded(limit: .max).map { try LogName($0.entry.name) }
        return Set(waiting + underWay)
    }
}
