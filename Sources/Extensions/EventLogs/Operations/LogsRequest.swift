import QuloudCore
import QuloudOwner
import QuloudServices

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
