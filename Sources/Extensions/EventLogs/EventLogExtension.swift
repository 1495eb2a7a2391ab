import QuloudCore
import QuloudOwner
import QuloudServices
import Synchronization

package struct EventLogExtension: NodeExtension {
    package static let operations: [any Operation.Type] = [
        LogAppendRequest.self, LogSendRequest.self, LogQueryRequest.self, LogsRequest.self, LogVerifyRequest.self,
        LogProveRequest.self, LogTrimRequest.self,
    ]

    /// nil where the node has none; or why they cannot be used.
    let logs: Result<EventLogs, Failure>?
    /// Why a user may not trim a log, or append to it, because another extension depends on it.
    package var objection: @Sendable (_ log: String, _ isTrim: Bool, NodeServices) async throws -> String? = {
        _, _, _ in nil
    }

    package init(_ logs: Result<EventLogs, Failure>? = nil) { self.logs = logs }

    static func requireOfUser(_ log: String, isTrim: Bool, in node: NodeServices) async throws {
        guard let reason = try await node.extensions.required(Self.self).objection(log, isTrim, node) else { return }
        throw Failure(
            .usage, "log \(log) cannot be \(isTrim ? "trimmed" : "appended to"), because \(reason)",
            hint: "use another log")
    }

    /// Events that only this machine has are soon to be elsewhere, whatever else goes on.
    package func periodicTasks(of owner: OwnerService) -> [PeriodicTask] {
        guard case .success(let logs) = logs else { return [] }
        let context = owner.context
        let lastSent = Mutex<Duration?>(nil)
        let sending = PeriodicTask(
            "sending of event logs", title: "the upload of event logs", every: .seconds(5)
        ) { observer in
            let heads = try await context.catalog.head()?.sequence ?? 0
            if let last = lastSent.withLock({ $0 }), context.time.uptime - last < logs.rules.pause(after: heads) {
                return
            }
            if try await LogService(owner).keepLogs(observer: observer) != nil {
                lastSent.withLock { $0 = context.time.uptime }
            }
        }
        return [sending]
    }

    package func add(to status: inout OwnerStatus, of owner: OwnerService) async throws {
        if status.logProblem == nil { status.logProblem = try await problem(in: owner.context) }
    }

    package func add(to facts: inout ExtensionFacts, of owner: OwnerService) async throws {
        guard case .success(let logs) = logs else { return }
        let underWay = try await logs.spool.unrecorded(limit: .max).map(\.entry.name)
        facts.unsentLogs = Set(try await logs.spool.logs().filter { $0.waiting > 0 }.map(\.name.text) + underWay)
    }

    /// Why events do not reach the holders; nil if they do.
    private func problem(in context: OwnerContext) async throws -> String? {
        switch logs {
        case nil: return nil
        case .failure(let failure): return failure.message
        case .success(let logs):
            let usual = logs.rules.after + logs.rules.pause(after: try await context.catalog.head()?.sequence ?? 0)
            let overdue = context.time.now.advanced(by: .zero - usual - .seconds(3600))
            let stuck = try await logs.spool.logs().filter { $0.waitsSince.map { $0 < overdue } ?? false }
            guard !stuck.isEmpty else { return nil }
            let names = stuck.map(\.name.text).joined(separator: ", ")
            return
                "events in \(names) are overdue for upload and exist only on this machine"
        }
    }
}
