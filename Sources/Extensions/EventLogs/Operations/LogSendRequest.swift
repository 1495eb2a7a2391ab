import QuloudCore
import QuloudOwner
import QuloudServices

/// `quloud log append --send`: sends what waits to holders at once.
package struct LogSendRequest: Operation {
    package static let name = "logSend"
    package static let fabricNeed = FabricNeed.always

    package var log: String

    package init(log: String) { self.log = log }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> LogAppendReport {
        let (owner, name) = (try node.owner(), try LogName(log))
        let spool = try LogService(owner).requiredLogs().spool
        // Events may get other numbers by it.
        try await LogKeeper(owner.context, spool, LogRules()).learn()
        guard let last = try await spool.log(name)?.last else { throw LogError.unknown(name) }
        try await LogService(owner).keepLogs(only: [name], observer: OperationEvent.observer(emit))
        try await LogService(owner).requireHeadElsewhere()
        var report = LogAppendReport(log: log, first: last, last: last)
        let batch = try await spool.batch(with: last, in: name)?.entry
        (report.batch, report.root) = (batch?.number, batch.map { "\($0.root)" })
        return report
    }
}
