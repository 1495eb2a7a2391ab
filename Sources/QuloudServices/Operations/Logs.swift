import QuloudCore

/// `quloud log list`: the event logs of this node.
package struct LogsRequest: Operation {
    package static let name = "logs"
    package static let fabricNeed = FabricNeed.never

    package init() {}

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> [LogReport] {
        let owner = try node.owner()
        let logs = try LogService(owner).requiredLogs()
        // Without holders an old spool may have to stay as it is.
        try? await LogKeeper(owner.context, logs.spool, logs.rules).learn()
        let unrecorded = try await logs.spool.unrecorded(limit: .max)
        return try await logs.spool.logs().map { log in
            let underWay = unrecorded.filter { $0.entry.name == log.name.text }.reduce(0) { $0 + $1.entry.count }
            return LogReport(
                name: log.name.text, events: log.last, waiting: UInt64(log.waiting) + underWay,
                waitsSince: log.waitsSince?.milliseconds, batches: log.batches, trimmedBefore: log.trimmedBefore)
        }
    }
}

package struct LogReport: Codable, Sendable, Equatable {
    package var name: String
    /// Numbers given so far.
    package var events: UInt64
    /// Those that only this machine has.
    package var waiting: UInt64
    package var waitsSince: Int64?
    package var batches: UInt64
    /// Events with smaller numbers were let go of; 0 for none.
    package var trimmedBefore: UInt64
}

/// `quloud log trim`: lets old events go.
package struct LogTrimRequest: Operation {
    package static let name = "logTrim"
    package static let fabricNeed = FabricNeed.always

    package var log: String
    /// Batches that were closed before may go, whatever time their events say. Milliseconds since 1970-01-01 UTC.
    package var before: Int64

    package init(log: String, before: Int64) { (self.log, self.before) = (log, before) }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> LogReport {
        let (owner, name, moment) = (try node.owner(), try LogName(log), Timestamp(milliseconds: before))
        // Nobody means a year that has not come; and nothing brings the events back.
        guard moment <= owner.context.time.now else {
            throw Failure(
                .usage, "--before lies in the future: no event would be left", hint: "give a time that is over")
        }
        try await LogService(owner).trim(name, before: moment, observer: OperationEvent.observer(emit))
        guard let report = try await LogsRequest().run(in: node, emit: emit).first(where: { $0.name == log }) else {
            throw LogError.unknown(name)
        }
        return report
    }
}
