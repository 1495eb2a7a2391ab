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
        try await LogKeeper(context, spool, LogRules()).learn()
        if let name, try await spool.log(name)?.learnt ?? 0 > 0 { return spool }
        guard try await context.catalog.custody().missing.isEmpty else { throw CustodyError.unlearnt }
        return spool
    }

    package func names() async throws -> [LogName] { try await learntSpool(for: nil).logs().map(\.name) }

    /// The events after the one with this number; nil if there is no such log.
    package func page(of name: LogName, after number: UInt64, limit: Int) async throws -> LogReader.Page? {
        let spool = try await learntSpool(for: name)
        guard try await spool.log(name) != nil else { return nil }
        return try await LogReader(context, spool).page(LogQuery(name), after: number, limit: limit)
    }

    /// Returns once a recovery would find every event that these logs have now.
    package func upload(_ names: Set<LogName>) async throws {
        if try await !requiredLogs().unsent().isDisjoint(with: names) { try await keepLogs(only: names) { _ in } }
        try await requireHeadElsewhere()
    }

    /// Only a catalog head leads to the batches, and the upload that wrote it may have failed or still be under way.
    func requireHeadElsewhere() async throws {
        while let head = try await context.catalog.head(), try await context.catalog.headKeepers().isEmpty {
            let policy = await context.client.policyWithStores()
            let copies = try await HeadKeeper(context.with(policy)).spread(head)
            if !copies.kept.isEmpty || !copies.stores.isEmpty { return }
            // Holders refuse a head that a newer one has overtaken.
            guard try await context.catalog.head() != head else {
                throw Failure(
                    .partly, "no holder has taken the catalog head that leads to the events",
                    hint: "check `quloud status`, then try again")
            }
        }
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
        if names == nil, try await !LogKeeper(context, logs.spool, logs.rules).isDue() { return nil }
        let policy = await context.client.policyWithStores()
        let keeper = LogKeeper(context.with(policy), logs.spool, logs.rules)
        try await logs.sender.lock()
        defer { logs.sender.unlock() }
        // Beside a backup, however long that takes.
        let batches = try await owner.changingHistory(in: keeper.context, observer) {
            try await keeper.run(only: names)
        }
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
        let keeper = LogKeeper(context, logs.spool, logs.rules)
        try await owner.changingHistory(observer) { try await keeper.trim(name, before: moment) }
    }
}
