import QuloudCore
import QuloudOwner
import QuloudRuntime
import QuloudServices
import QuloudSystem

/// Appends to an owner's event logs, and sends them to its holders.
package struct LogService: Sendable {
    private let owner: OwnerService
    private var context: OwnerContext { owner.context }

    package init(_ owner: OwnerService) { self.owner = owner }

    func requiredLogs() throws(Failure) -> EventLogs {
        guard let logs = try owner.extensions.required(EventLogExtension.self).logs else {
            throw Failure(
                .notFound, "this node has no event logs, because they need the owner role",
                hint: "set `[owner] enabled = true` and start the node")
        }
        return logs
    }

    /// A machine that brought its owner back knows its logs from the history alone.
    /// - Parameter name: nil for all logs.
    func learntSpool(for name: LogName?) async throws -> any LogSpool {
        let spool = try requiredLogs().spool
        try await LogKeeper(context.forNewWork(), spool, LogRules()).learn()
        if let name, try await spool.log(name)?.learnt ?? 0 > 0 { return spool }
        guard try await context.catalog.custody().missing.isEmpty else { throw CustodyError.unlearnt }
        return spool
    }

    package func names() async throws -> [LogName] { try await learntSpool(for: nil).logs().map(\.name) }

    /// The events after the one with this number; nil if there is no such log.
    package func page(of name: LogName, after number: UInt64, limit: Int) async throws -> LogReader.Page? {
        let spool = try await learntSpool(for: name)
        guard try await spool.log(name) != nil else { return nil }
        return try await LogReader(context.forNewWork(), spool).page(LogQuery(name), after: number, limit: limit)
    }

    /// Whether holders have all events of a log.
    package func isUploaded(_ name: LogName) async throws -> Bool {
        let spool = try requiredLogs().spool
        guard try await spool.log(name)?.waiting ?? 0 == 0 else { return false }
        return try await !spool.unrecorded(limit: .max).contains { $0.entry.name == name.text }
    }

    /// Returns once the events are durable, with their numbers.
    package func append(_ part: LogPart) async throws -> ClosedRange<UInt64> {
        try owner.requireRight()
        let logs = try requiredLogs()
        await logs.appender.prepare { try await LogKeeper(context, logs.spool, logs.rules).learn() }
        return try await logs.appender.append(part)
    }

    /// Sends what waits to holders, as far as it is due.
    /// - Parameter only: these logs, due or not.
    /// - Returns: how many batches came into the custody log; `nil` when nothing was due.
    @discardableResult
    package func keepLogs(only names: Set<LogName>? = nil, observer: @escaping Observer) async throws -> Int? {
        let logs = try requiredLogs()
        let keeper = LogKeeper(context.forNewWork(), logs.spool, logs.rules)
        if names == nil, try await !keeper.isDue() { return nil }
        try await logs.sender.enter(1)
        defer { logs.sender.leave(1) }
        // Beside a backup, however long that takes.
        let batches = try await owner.changingHistory(observer) { try await keeper.run(only: names) }
        if batches > 0 {
            owner.logger.tell(
                .logsKept, "uploaded \(Wording.count(batches, "batch", "batches")) of events",
                [.batches: .integer(batches)])
        }
        return batches
    }

    /// Lets go of batches that were closed before that moment, at holders, too.
    func trim(_ name: LogName, before moment: Timestamp, observer: @escaping Observer) async throws {
        let logs = try requiredLogs()
        let keeper = LogKeeper(context.forNewWork(), logs.spool, logs.rules)
        try await owner.changingHistory(observer) { try await keeper.trim(name, before: moment) }
    }
}
