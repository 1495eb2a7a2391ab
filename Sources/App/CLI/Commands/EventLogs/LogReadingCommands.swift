import QuloudCore
import QuloudDaemon
import QuloudEventLogs
import QuloudPresentation
import QuloudServices
import QuloudSystem

/// `quloud log query`: events of a time, or with a value.
struct LogQueryCommand: Command {
    var log: String
    var from: Timestamp?
    var to: Timestamp?
    var fields: [[String]] = []
    var limit: Int?

    func run(_ session: Session) async throws {
        if let from, let to, to < from {
            throw UsageError(
                "--to is earlier than --from", hint: "swap them; durations count back from now, as in --from 3h --to 2h"
            )
        }
        var request = LogQueryRequest(log: log)
        (request.from, request.to, request.fields) = (from?.milliseconds, to?.milliseconds, fields)
        try await session.asking { [request, output = session.output] node, _ in
            var (request, left) = (request, limit ?? .max)
            while left > 0 {
                request.limit = min(left, LogQueryRequest.pageSize)
                let page = try await node.perform(request) { _ in }
                output.show(page.events)
                left -= page.events.count
                request.after = page.after
                if page.isEnd { return }
            }
        }
    }
}

/// `quloud log tail`: the last events, and those that come.
struct LogTailCommand: Command {
    var log: String
    var last = 10
    var fields: [[String]] = []
    var follows = false

    func run(_ session: Session) async throws {
        var request = LogQueryRequest(log: log)
        (request.fields, request.last) = (fields, last)
        try await session.asking { [request, output = session.output] node, _ in
            var request = request
            while true {
                let page: LogQueryRequest.Report
                do { page = try await node.perform(request) { _ in } } catch {
                    guard follows, QuloudNode.isRestarting(error) else { throw error }
                    try await Task.sleep(for: .milliseconds(500))
                    continue
                }
                output.show(page.events)
                (request.after, request.last) = (page.after, nil)
                guard page.isEnd else { continue }
                guard follows else { return }
                try Task.checkCancellation()
                request.waits = true
            }
        }
    }
}

extension Output {
    fileprivate func show(_ events: [LogEventReport]) {
        guard !events.isEmpty else { return }
        result(.text(events.map(\.json).joined(separator: "\n")), text: events.text(.current))
    }
}
