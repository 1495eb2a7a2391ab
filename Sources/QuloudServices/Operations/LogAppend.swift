import QuloudCore

/// `quloud log append`: events for a log, durable before the answer.
package struct LogAppendRequest: Operation {
    package static let name = "logAppend"
    package static let fabricNeed = FabricNeed.never
    /// Events and bytes of them in one request.
    package static let eventsMax = 10_000
    package static let bytesMax = 256 << 10

    package var log: String
    /// Drawn at random: a request that is repeated with it adds nothing.
    package var key: UInt64
    /// Each a JSON object.
    package var events: [String]

    package init(log: String, key: UInt64, events: [String]) {
        self.log = log
        self.key = key
        self.events = events
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> LogAppendReport {
        let log = try LogName(log)
        guard !events.isEmpty, events.count <= Self.eventsMax else {
            throw Failure(.usage, "a request has 1 to \(Self.eventsMax) events", hint: "send them in several requests")
        }
        let texts = try events.map { try EventText($0.utf8) }
        let numbers = try await LogService(node.owner()).append(LogPart(log: log, key: key, texts: texts))
        return LogAppendReport(log: log.text, first: numbers.lowerBound, last: numbers.upperBound)
    }
}

package struct LogAppendReport: Codable, Sendable, Equatable {
    package var log: String
    /// The numbers of the events.
    package var first: UInt64
    package var last: UInt64
    /// The batch that the last of them is in, and the root of its tree: known once it is at holders and in the history.
    package var batch: UInt64?
    package var root: String?

    package init(log: String, first: UInt64, last: UInt64) { (self.log, self.first, self.last) = (log, first, last) }
}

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
        try await LogKeeper(owner.context.forNewWork(), spool, LogRules()).learn()
        guard let last = try await spool.log(name)?.last else { throw LogError.unknown(name) }
        try await LogService(owner).keepLogs(only: [name], observer: OperationEvent.observer(emit))
        var report = LogAppendReport(log: log, first: last, last: last)
        let batch = try await spool.batch(with: last, in: name)?.entry
        (report.batch, report.root) = (batch?.number, batch.map { "\($0.root)" })
        return report
    }
}
