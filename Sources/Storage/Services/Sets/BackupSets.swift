import QuloudCore
import QuloudOwner
import Synchronization

/// The sets of this node, and what is known of their backups since it runs.
package final class BackupSets: Sendable {
    private struct Record {
        var isRunning = false
        var failures = 0
        var lastFailure: Timestamp?
        var problem: String?
        /// When its last backup succeeded, by this machine's clock.
        var finishedAt: Timestamp?
        /// Its last backup failed, or was paused or cancelled.
        var isBrokenOff = false
        /// Its last backup failed for lack of space.
        var lacksSpace = false
        /// There may be space for it now.
        var isRetryDue = false
        var run: Run?
    }

    /// A running backup. Times are uptimes.
    private struct Run {
        let startedAt: Duration
        var advancedAt: Duration
        var progress: ProgressReport?
    }

    private let configured: Latest<[BackupSet]>
    package let commands: any CommandRunner
    let sources: SetSources
    let afterCommands: AfterCommands
    let failedFiles: FailedFiles
    private let cancelled: CancelledBackups
    /// By set, when to try again to narrow its snapshots to that reach, after a manifest was out of reach.
    let narrowingRetries = Latest<[String: (reach: Reach, uptime: Duration)]>([:])
    /// By series, the reach of the backup that is under way.
    let runningReaches = Latest<[String: Reach]>([:])
    private let records = Mutex<[String: Record]>([:])
    /// The uptime at which the scheduler was last given the sets.
    private let scheduledAt = Mutex<Duration?>(nil)

    /// The scheduler starts the next set at the latest this long after the one before.
    private static let queueTime: Duration = .seconds(900)
    /// How long the scheduler may take to find a new set.
    private static let startTime: Duration = .seconds(60)

    package init(
        _ all: [BackupSet], commands: any CommandRunner, afterCommands: AfterCommands = AfterCommands(),
        failedFiles: FailedFiles = FailedFiles(), sources: SetSources = SetSources(),
        cancelled: CancelledBackups = CancelledBackups()
    ) {
        self.cancelled = cancelled
        self.sources = sources
        self.failedFiles = failedFiles
        self.afterCommands = afterCommands
        configured = Latest(all)
        self.commands = commands
    }

    /// For a node that runs no commands.
    package convenience init(_ all: [BackupSet] = []) { self.init(all, commands: NoCommands()) }

    /// A backup that is running follows a change of its set's rate limit and retention policy.
    package var all: [BackupSet] {
        get { configured.value }
        set {
            let hasNewPolicy = newValue.contains { current($0)?.keep ?? $0.keep != $0.keep }
            configured.set(newValue)
            if hasNewPolicy { retryForSpace() }
        }
    }

    /// Has the scheduler start at once the backups that failed for lack of space. Returns the names of their sets.
    @discardableResult
    func retryForSpace() -> [String] {
        records.withLock { records in
            let names = records.filter(\.value.lacksSpace).keys.sorted()
            for name in names { records[name]?.isRetryDue = true }
            return names
        }
    }

    /// The same for scheduled backups that have failed or may yet fail, since they had no store.
    package func retryWithFirstStore() {
        let names = all.filter { $0.schedule != nil }.map(\.name)
        records.withLock { records in
            for name in names where records[name].map({ $0.isRunning || $0.failures > 0 }) == true {
                records[name]?.isRetryDue = true
            }
        }
    }

    /// The set as it is configured now; nil if it has been removed.
    func current(_ set: BackupSet) -> BackupSet? { all.first { $0.name == set.name } }

    func isRunning(_ set: BackupSet) -> Bool { records.withLock { $0[set.name]?.isRunning == true } }

    func lastFailure(of set: BackupSet) -> Timestamp? { records.withLock { $0[set.name]?.lastFailure } }

    /// Says that a scheduler is about to start the first backup of each new set.
    package func expectFirstBackups(at uptime: Duration) { scheduledAt.withLock { $0 = uptime } }

    /// Only progress that differs from the last counts as an advance.
    func note(_ progress: ProgressReport, of set: BackupSet, at uptime: Duration) {
        records.withLock { records in
            guard var run = records[set.name]?.run, run.progress != progress else { return }
            (run.progress, run.advancedAt) = (progress, uptime)
            records[set.name]?.run = run
        }
    }

    /// Its schedule goes on as if it had been backed up now.
    func skip(_ name: String, at now: Timestamp) {
        if all.contains(where: { $0.name == name }) { cancelled.add(name, at: now) }
    }

    package func named(_ name: String) throws(Failure) -> BackupSet {
        if let set = all.first(where: { $0.name == name }) { return set }
        let known = all.map(\.name).joined(separator: ", ")
        throw Failure(
            .notFound, "there is no backup set named \(name)",
            hint: known.isEmpty
                ? "run `quloud sets add NAME PATH` to add one"
                : "use one of: \(known); if you have edited the configuration, run `quloud reload`")
    }

    /// Never runs a set twice at once.
    func running<Value>(
        _ set: BackupSet, time: any TimeSource, explain: (any Error) -> Failure, _ work: () async throws -> Value
    ) async throws
        -> Value
    {
        guard begin(set) else {
            throw Failure(
                .locked, "a backup of \(set.name) is already running",
                hint: "wait for it to finish; `quloud status` shows its progress")
        }
        let start = time.uptime
        records.withLock { records in
            records[set.name]?.run = Run(startedAt: start, advancedAt: start)
            records[set.name]?.isRetryDue = false
        }
        do {
            let value = try await work()
            let moment = time.now
            records.withLock { $0[set.name] = Record(finishedAt: moment) }
            return value
        } catch {
            let moment = time.now
            records.withLock { records in
                var record = records[set.name] ?? Record()
                (record.isRunning, record.isBrokenOff, record.run) = (false, true, nil)
                if !Task.isCancelled, !(error is CancellationError) {
                    record.failures += 1
                    record.lacksSpace = error is DestinationsFull
                    record.lastFailure = moment
                    record.problem = explain(error).message
                } else {
                    record.isRetryDue = false
                }
                records[set.name] = record
            }
            throw error
        }
    }

    /// Forgets that the set's last backup failed. Returns whether it did.
    func dismissFailure(of name: String) -> Bool {
        records.withLock { records in
            guard let record = records[name], record.problem != nil else { return false }
            records[name] = Record(isRunning: record.isRunning, run: record.run)
            return true
        }
    }

    /// Runs `work` unless the set is being backed up, and keeps backups of it from starting meanwhile.
    func whileIdle(_ set: BackupSet, _ work: () async -> Void) async {
        guard begin(set) else { return }
        await work()
        records.withLock { $0[set.name]?.isRunning = false }
    }

    private func begin(_ set: BackupSet) -> Bool {
        records.withLock { records in
            defer { records[set.name, default: Record()].isRunning = true }
            return records[set.name]?.isRunning != true
        }
    }

    /// When it is backed up next; `nil` for a set without a schedule, or one that is suspended.
    /// - Parameter snapshots: all, in order of their numbers.
    package func next(_ set: BackupSet, among snapshots: [Snapshot], now: Timestamp) -> Timestamp? {
        let record = records.withLock { $0[set.name] } ?? Record()
        if record.isRetryDue, !set.isSuspended { return now.advanced(by: .zero - DueRule.missed) }
        guard let schedule = set.schedule, !set.isSuspended else { return nil }
        let made = snapshots.last(where: set.owns)?.createdAt
        // If even a new snapshot is dated in the future, the set must not be backed up without end.
        let finished = made?.ifPast(at: now) == nil && made != nil ? record.finishedAt : nil
        let newest =
            [made, finished, cancelled[set.name]].compactMap(\.self).filter { $0.ifPast(at: now) != nil }.max() ?? made
        return DueRule(newest: newest, failures: record.failures, lastFailure: record.lastFailure).next(
            schedule, now: now)
    }

    /// The time since the set's next backup last advanced, or moved up in the queue; nil if none is under way.
    private func idle(_ set: BackupSet, isFirst: Bool, at uptime: Duration) -> Duration? {
        let all = records.withLock { $0 }
        if let run = all[set.name]?.run { return uptime - run.advancedAt }
        guard set.schedule != nil, all[set.name]?.isBrokenOff != true else { return nil }
        if isFirst, let since = scheduledAt.withLock({ $0 }), uptime - since < Self.startTime { return uptime - since }
        return all.values.compactMap(\.run).map { uptime - $0.startedAt }.filter { $0 < Self.queueTime }.min()
    }

    package func reports(among snapshots: [Snapshot], time: any TimeSource) -> [SetReport] {
        let now = time.now
        return all.map { set in
            let record = records.withLock { $0[set.name] } ?? Record()
            let own = snapshots.filter(set.owns)
            var report = SetReport(
                name: set.name, schedule: set.schedule?.text, snapshots: own.count,
                firstAt: own.first { $0.notes.importMark == nil }?.createdAt.milliseconds,
                lastAt: own.last?.createdAt.milliseconds,
                dueAt: set.schedule.map { DueRule(newest: own.last?.createdAt).next($0, now: now).milliseconds },
                nextAt: next(set, among: snapshots, now: now)?.milliseconds, isRunning: record.isRunning,
                problem: record.problem, keeps: set.keep.text)
            report.measure(own)
            if record.isRunning || report.nextAt ?? .max <= now.milliseconds {
                report.idleSeconds = idle(set, isFirst: own.isEmpty, at: time.uptime)?.inSeconds
            }
            if set.isSuspended { report.isSuspended = true }
            report.keepProblem = set.keep.ambiguity
            if !set.after.isEmpty, let problem = afterCommands[set.name], !(problem.isEmpty && record.isRunning) {
                report.afterProblem = problem.isEmpty ? "did not run, because the backup was interrupted" : problem
            }
            if let last = own.last, last.problems > 0 { report.missed = last.problems }
            return report
        }
    }
}

package struct SetReport: Codable, Sendable, Equatable {
    package var name: String
    package var schedule: String?
    /// True if its schedule is suspended; otherwise absent.
    package var isSuspended: Bool?
    /// The names of its stores, and "@members" for the network; nil if it goes everywhere.
    package var to: [String]?
    package var snapshots: Int
    /// When the first snapshot was made, not counting imported ones.
    package var firstAt: Int64?
    package var lastAt: Int64?
    /// When the last backup with the required number of copies was made; nil if none is known.
    package var lastProtectedAt: Int64?
    /// When the next backup is due; in the past if it is late.
    package var dueAt: Int64?
    /// When the node will next try a backup.
    package var nextAt: Int64?
    package var isRunning: Bool
    /// Why the last backup failed.
    package var problem: String?
    /// The restored size of the newest snapshot.
    package var bytes: Int64?
    /// How much that size has grown over the last month.
    package var growthBytes: Int64?
    /// A description of the retention policy; nil if all snapshots are kept.
    package var keeps: String?
    /// Files, folders and databases that the newest backup could not save correctly; nil if there are none.
    package var missed: Int?
    /// What went wrong with the `after` command of the last backup.
    package var afterProblem: String?
    /// Why the retention policy forgets nothing.
    package var keepProblem: String?
    /// The time since its running or queued backup last advanced; nil if there is none.
    package var idleSeconds: Double?
}

extension SetReport {
    private static let month: Duration = .seconds(30 * 86_400)

    /// - Parameter own: the set's snapshots, in order of their numbers.
    fileprivate mutating func measure(_ own: [Snapshot]) {
        guard let last = own.last else { return }
        bytes = last.bytes
        let before = own.last { last.createdAt.since($0.createdAt) >= Self.month } ?? own.first
        growthBytes = before.flatMap { $0.id == last.id ? nil : last.bytes - $0.bytes }
    }
}

private struct NoCommands: CommandRunner {
    func run(_ command: String, variables: [String: String], timeout: Duration) async throws -> CommandReport {
        throw Failure(.failed, "this node cannot run commands")
    }
}
