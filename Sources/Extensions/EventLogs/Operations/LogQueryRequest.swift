import QuloudCore
import QuloudOwner
import QuloudServices

/// `quloud log query` and `tail`: events of a log, page by page.
package struct LogQueryRequest: Operation {
    package static let name = "logQuery"
    package static let fabricNeed = FabricNeed.ifIncomplete
    package static let pageSize = 5000

    package var log: String
    /// When they happened, in milliseconds since 1970-01-01 UTC: from this moment on, and before that one.
    package var from: Int64?
    package var to: Int64?
    /// What has to be in them: name and value.
    package var fields: [[String]] = []
    /// Begins behind the event with this number.
    package var after: UInt64 = 0
    /// Begins so many events before the end, instead.
    package var last: Int?
    package var limit = LogQueryRequest.pageSize
    /// Waits some time for events that come yet.
    package var waits = false

    package init(log: String) { self.log = log }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> LogPageReport {
        let owner = try node.owner()
        let context = owner.context
        var query = LogQuery(try LogName(log))
        query.from = from.map { Timestamp(milliseconds: $0) }
        query.to = to.map { Timestamp(milliseconds: $0) }
        query.fields = fields.filter { $0.count == 2 }.map { LogField($0[0].utf8, $0[1].utf8) }
        let spool = try await LogService(owner).learntSpool(for: query.log)
        var after = after
        if let last, let end = try await spool.log(query.log)?.last { after = end - min(end, UInt64(clamping: last)) }
        let reader = LogReader(context, spool)
        let end = context.time.uptime + Self.patience
        while true {
            let page = try await reader.page(query, after: after, limit: min(max(limit, 1), Self.pageSize))
            after = page.upTo
            guard waits, page.events.isEmpty, page.isEnd, context.time.uptime < end else {
                return LogPageReport(events: page.events.map(LogEventReport.init), after: after, isEnd: page.isEnd)
            }
            try await context.time.sleep(for: .milliseconds(200))
        }
    }
    private static let patience: Duration = .seconds(20)
}

package struct LogPageReport: Codable, Sendable, Equatable {
    package var events: [LogEventReport]
    /// Where the next page begins.
    package var after: UInt64
    /// There are no more for now.
    package var isEnd: Bool
}

package struct LogEventReport: Codable, Sendable, Equatable {
    package var number: UInt64
    /// The time that the event itself states, in milliseconds since 1970-01-01 UTC.
    package var time: Int64
    /// When the node received the event, in the same unit.
    package var received: Int64
    /// The event, a JSON object.
    package var text: String

    package init(_ event: LogEvent) {
        number = event.number
        time = event.happenedAt.milliseconds
        received = event.receivedAt.milliseconds
        text = String(decoding: event.text, as: UTF8.self)
    }
}
