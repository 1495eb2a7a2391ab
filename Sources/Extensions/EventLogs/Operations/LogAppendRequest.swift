import QuloudCore
import QuloudOwner
import QuloudServices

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
        try await EventLogExtension.requireOfUser(log, isTrim: false, in: node)
        let log = try LogName(log)
        guard !events.isEmpty, events.count <= Self.eventsMax else {
            throw Failure(
                .usage, "a request must contain 1 to \(Self.eventsMax) events",
                hint: events.isEmpty ? "send a JSON object" : "split the events into several requests")
        }
        let texts = try events.map { try EventText($0.utf8) }
        let numbers = try await LogService(node.owner()).append(LogPart(log: log, key: key, texts: texts))
        return LogAppendReport(log: log.text, first: numbers.lowerBound, last: numbers.upperBound)
    }
}
