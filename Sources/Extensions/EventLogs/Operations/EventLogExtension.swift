import QuloudCore
import QuloudOwner
import QuloudRuntime
import QuloudServices
import Synchronization

package struct EventLogExtension: NodeExtension {
    package static let component = ComponentName.eventLogs
    package static let operations: [any Operation.Type] = [
        LogAppendRequest.self, LogSendRequest.self, LogQueryRequest.self, LogsRequest.self, LogVerifyRequest.self,
        LogProveRequest.self, LogTrimRequest.self,
    ]

    /// nil on a node without an owner.
    package let logs: EventLogs?

    package init(_ logs: EventLogs? = nil) { self.logs = logs }

    static func requireOfUser(_ log: String, isTrim: Bool, in node: NodeServices) async throws {
        for case let keeper as any LogGuard in node.extensions.all {
            guard let reason = try await keeper.objection(to: log, isTrim: isTrim, in: node) else { continue }
            throw Failure(
                .usage, "log \(log) cannot be \(isTrim ? "trimmed" : "appended to"), because \(reason)",
                hint: "use another log")
        }
    }

    /// Events that only this machine has are soon to be elsewhere, whatever else goes on.
    package func periodicTasks(of owner: OwnerService) -> [PeriodicTask] {
        guard let logs else { return [] }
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
        guard let logs else { return }
        facts.unsentLogs = Set(try await logs.unsent().map(\.text))
    }

    package func reseal(_ vault: String, of owner: OwnerService) async throws -> ResealResult {
        guard let logs, vault == KeyRing.usual else { return ResealResult() }
        return try await LogKeeper(owner.context, logs.spool, logs.rules).reseal()
    }

    /// The machine may stay off for long, or for good.
    package func finish(for owner: OwnerService) async {
        guard let logs, !owner.context.settings.readsOnly else { return }
        let context = owner.context
        do {
            let names = try await logs.unsent()
            guard !names.isEmpty else { return }
            let patience: Duration = .seconds(context.broker.isInTrouble ? 3 : 15)
            guard try await context.time.limit(patience, { try await LogService(owner).upload(names) }) != nil else {
                throw Failure(.partly, "the holders did not take them in time")
            }
        } catch {
            owner.logger.tellFailure(
                of: "sending of event logs", error, saying: "some events stay only on this machine until the next start"
            )
        }
    }

    /// Why events do not reach the holders; nil if they do.
    private func problem(in context: OwnerContext) async throws -> String? {
        guard let logs else { return nil }
        let usual = logs.rules.after + logs.rules.pause(after: try await context.catalog.head()?.sequence ?? 0)
        let (patience, now) = (usual + .seconds(3600), context.time.now)
        let stuck = try await logs.spool.logs().filter { $0.waitsSince?.isWithin(patience, before: now) == false }
        guard !stuck.isEmpty else { return nil }
        let names = stuck.map(\.name.text).joined(separator: ", ")
        return "events in \(names) are overdue for upload and exist only on this machine"
    }
}

/// An extension that keeps its own records in event logs.
package protocol LogGuard {
    /// Why a user may not trim a log, or append to it; nil if nothing is against it.
    func objection(to log: String, isTrim: Bool, in node: NodeServices) async throws -> String?
}
