import QuloudCore
import QuloudOwner
import QuloudRuntime

/// Keeps what came of each backup of a set.
extension OwnerService {
    /// A due set is not called skipped while its disk may only be starting, or its turn has not come.
    private static let skipTime: Duration = .seconds(600)

    /// - Parameter name: empty for a backup without a set, which is not recorded.
    func recordingRun(of name: String, _ work: () async throws -> BackupReport) async throws -> BackupReport {
        guard let set = sets.all.first(where: { $0.name == name }) else { return try await work() }
        let (start, uptime) = (context.time.now, context.time.uptime)
        func record(_ run: BackupRun) {
            var run = run
            run.seconds = (context.time.uptime - uptime).inSeconds
            do { try runLog.record(run, of: name) } catch { logger.tellFailure(of: "recording a backup", error) }
        }
        do {
            let report = try await work()
            var run = BackupRun(report, at: start)
            run.failedFiles = sets.failedFiles[name]
            // The backup has succeeded, whatever becomes of this.
            run.destinations = try? await destinations(of: report, set)
            record(run)
            return report
        } catch {
            if Task.isCancelled || error is CancellationError {
                record(BackupRun(.stopped, at: start))
            } else if case let failure = explain(error), failure.kind != .locked {
                record(BackupRun(.failed, at: start, because: failure))
            }
            throw error
        }
    }

    private func destinations(of report: BackupReport, _ set: BackupSet) async throws -> [BackupRun.Destination] {
        let own = try await context.catalog.snapshots().filter(set.owns)
        let places = CopyPlace.all(in: context).filter { $0.isWithin(set.reach) }
        let copies = try await CopySurvey(context, memory: copyMemory).copies(of: own, set: set.name, at: places).copies
        return places.map { place in
            var result = BackupRun.Destination(
                name: name(of: place), isWhole: copies[place]?.snapshot.id.description == report.snapshot)
            if place == .members, !report.isProtected {
                result.problem = report.leftOutHolders?.problem ?? report.peerProblem ?? "too few replicas so far"
                result.hint = report.leftOutHolders?.hint ?? "the running node uploads the rest once it can"
            } else if !result.isWhole, let store = report.stores?.first(where: { $0.name == result.name }) {
                result.problem = store.problem ?? (store.isAway ? "it was not plugged in" : nil)
                result.hint = store.hint ?? (store.isAway ? "it catches up when it is plugged in" : nil)
            }
            return result
        }
    }

    /// Records each time of a schedule that passes while none of the set's stores can be written to.
    func recordSkippedRuns() async throws {
        let now = context.time.now
        guard context.time.uptime - startedAt >= Self.skipTime else { return }
        for set in sets.all where !set.isSuspended && !sets.isRunning(set) {
            let stores = context.stores.all.filter { set.reach.includes(store: $0.id) }
            guard let schedule = set.schedule, !stores.isEmpty, context.hasNowhereToStore(set.reach) else { continue }
            let newest = try await context.catalog.snapshots().last(where: set.owns)
            var due = newest.map { schedule.next(after: $0.createdAt) } ?? now.advanced(by: .zero - Self.skipTime)
            if let last = runLog.runs(of: set).last {
                due = max(due, schedule.next(after: Timestamp(milliseconds: last.startedAt)))
            }
            guard now.since(due) >= Self.skipTime else {
                continue
            }
            let failure = Failure(
                .failed, "there was nowhere to store it: \(stores.map(\.absence).joined(separator: "; "))",
                hint: "the backup starts by itself as soon as a store is back")
            // The backups of other sets must go on, also on a full disk.
            try? runLog.record(BackupRun(.skipped, at: now, because: failure), of: set.name)
        }
    }
}

extension BackupRun {
    fileprivate init(_ report: BackupReport, at start: Timestamp) {
        let command = report.commands.first(where: \.hasFailed).map {
            Failure(.partly, "the set's `after` command \($0.ending)", hint: "try the command by hand: \($0.command)")
        }
        self.init(report.isComplete && command == nil ? .complete : .partial, at: start, because: command)
        (snapshot, files, bytes) = (report.snapshot, report.files, report.bytes)
        (addedBytes, problems) = (report.newSealedBytes, report.problems)
        let warnings = (report.warnings ?? []).prefix(5).map { $0.cause.text(path: $0.path.text, detail: $0.detail) }
        guard !warnings.isEmpty else { return }
        problem = String((warnings + [problem].compactMap(\.self)).joined(separator: "; ").prefix(1000))
    }
}
