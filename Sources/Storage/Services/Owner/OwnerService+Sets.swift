import QuloudCore
import QuloudOwner
import QuloudRuntime
import QuloudSystem
import Synchronization

extension OwnerService {
    /// Backs up a set with everything that belongs to it: its commands, and forgetting what its rule does not keep.
    func backUp(_ set: BackupSet, forcesReading: Bool, label: String, emit: @escaping Emit) async throws -> BackupReport
    {
        try await tellingOfBackup(set.name) {
            try await run(set, forcesReading: forcesReading, label: label, emit: emit)
        }
    }

    private func run(
        _ set: BackupSet, forcesReading: Bool, label: String, emit: @escaping Emit
    ) async throws -> BackupReport {
        try await sets.running(set, time: context.time, explain: explain) {
            var before: CommandReport?
            let start = context.time.now
            if !set.after.isEmpty { try sets.afterCommands.expect(set.name) }
            do {
                if !set.before.isEmpty {
                    let report = try await run(set.before, of: set, [:])
                    guard !report.hasFailed else { throw Self.failure(of: report, in: set) }
                    before = report
                    try await lookForDisks(of: set)
                }
                let dump = before.map { DumpRun(startedAt: start, output: $0.output) }
                var report = try await back(set, forcesReading: forcesReading, label: label, after: dump, emit: emit)
                let result = report.isComplete ? "protected" : "partly"
                let after = try await runAfter(set, result, snapshot: report.snapshot)
                report.commands = [before, after].compactMap { $0 }
                return report
            } catch {
                _ = try? await runAfter(set, isBeingPaused ? "paused" : "failed", snapshot: "")
                throw error
            }
        }
    }

    /// Whether the current task was stopped by a pause, and will run again.
    private var isBeingPaused: Bool {
        guard Task.isCancelled, let operation = OperationTable.currentOperation() else { return false }
        return operation.isPaused || operation.origin == .schedule && background.hold != nil
    }

    private func back(
        _ set: BackupSet, forcesReading: Bool, label: String, after dump: DumpRun?, emit: @escaping Emit
    ) async throws -> BackupReport {
        // Otherwise the backup would read every file again for a new destination, and miss the set's history.
        try await followSets([set], observer: OperationEvent.observer(emit))
        var (task, settings) = try await work(of: set, forcesReading: forcesReading, label: label)
        task.dump = dump
        if !set.locations.isEmpty, !set.dumps.isEmpty {
            let text =
                "the dumps are newer than a snapshot in read_from, and may name files that it lacks; "
                + "dump the database in the script that takes the snapshot instead"
            emit(.note(NoteReport(isWarning: true, text: text)))
        }
        let failed = Mutex(FailedFilesReport())
        var report = try await frozen(task, of: set) { [settings] task in
            try await backUp(task, with: settings) { event in
                failed.withLock { $0.add(event) }
                if case .progress(let progress) = event { sets.note(progress, of: set, at: context.time.uptime) }
                emit(event)
            }
        }
        do { try sets.failedFiles.record(failed.withLock { $0 }, of: set.name) } catch {
            emit(.note(NoteReport(isWarning: true, text: "cannot keep the list of files that failed: \(error)")))
        }
        // Older snapshots stay until the new one can take their place, which it cannot from a disk that is carried away.
        guard context.policy.exportDisk == nil, report.spareHolders ?? 0 >= 0, report.isOnlyInStores != true,
            let set = sets.current(set)
        else { return report }
        if !set.keep.isEmpty, sources.isUndecided.value(set.name) {
            let text =
                "the retention policy was not applied, because a recovery has left it in doubt; "
                + "see `quloud status`"
            emit(.note(NoteReport(isWarning: true, text: text)))
            return report
        }
        let gone = try await forgetByRule(of: set, observer: OperationEvent.observer(emit)).gone
        report.forgotten = gone.count
        report.forgottenSnapshots = gone.isEmpty ? nil : gone.map(SnapshotReport.init)
        return report
    }

    func work(
        of set: BackupSet, forcesReading: Bool, label: String
    ) async throws -> (BackupTask, OwnerSettings) {
        let patterns = try await set.excludes.map { Array($0.utf8) } + patterns(in: set.excludeFile)
        let (paths, ignoresCase) = (set.paths.map { Array($0.utf8) }, set.excludesIgnoreCase)
        var task = await task(
            backingUp: paths, without: ignoresCase ? [] : patterns, orAnyCaseOf: ignoresCase ? patterns : [])
        if !set.locations.isEmpty {
            await read(set.locations.map { Array($0.utf8) }, as: paths, in: &task)
            let live = await mountsOmitted(from: task)
            task.places += live.map { SourcePlace($0, at: $0) }
        }
        addDumps(of: set, to: &task)
        task.ignoresInodes = set.ignoresInodes
        task.label = label
        task.forcesReading = forcesReading
        task.vault = set.vault
        task.leavesOut = set.leavesOut
        task.copiesDatabases = set.copiesDatabases
        task.notes = SnapshotNotes(set: set.name, tags: set.tags)
        var settings = set.placing(context.settings)
        settings.oneFileSystem = set.oneFileSystem || settings.oneFileSystem
        settings.up = RateLimit(context.time) { [sets, time = context.time] in
            (sets.current(set) ?? set).up.rate(at: time.now)
        }
        return (task, settings)
    }

    func run(_ command: String, of set: BackupSet, _ variables: [String: String]) async throws -> CommandReport {
        try await sets.commands.run(
            command, variables: variables.merging(["QULOUD_SET": set.name]) { $1 }, timeout: set.commandTimeout)
    }

    private static func failure(of command: CommandReport, in set: BackupSet) -> Failure {
        Failure(
            .failed, "\(set.name) was not backed up: its `before` command \(command.ending)",
            hint: "try the command by hand: \(command.command)")
    }

    // MARK: Rules

    /// What the rule of a set says of its snapshots, and how many holders know what was forgotten.
    package struct Forgetting: Sendable {
        package var verdicts: [KeepRule.Verdict]
        package var headCopies: Int?
        package var gone: [Snapshot] { verdicts.filter(\.reasons.isEmpty).map(\.snapshot) }
    }

    /// Forgets what the rule of a set does not keep.
    package func forgetByRule(
        of set: BackupSet, isDry: Bool = false, observer: @escaping Observer
    ) async throws -> Forgetting {
        let own = try await context.catalog.snapshots().filter { $0.notes.set == set.name }
        return try await forget(among: own, by: set.keep, isDry: isDry, observer: observer)
    }

    /// - Parameter own: oldest first. The rule applies to each series among them.
    func forget(
        among own: [Snapshot], by rule: KeepRule, isDry: Bool, observer: @escaping Observer
    ) async throws -> Forgetting {
        // Nobody may have been compared with since the clock was set.
        if !rule.isEmpty, context.clock.finding == .unknown { _ = try? await Discovery(context).holders() }
        var now = try await context.retentionTime()
        // Word against word: by the earliest clock nothing goes too soon.
        if case .disputed(let leads) = context.clock.finding, let lead = leads.values.min(), lead < .zero {
            now = min(now, context.clock.now.advanced(by: lead))
        }
        let verdicts = own.bySeries.flatMap { rule.verdicts(on: $0, now: now) }
        let reasons = Dictionary(verdicts.map { ($0.snapshot.id, $0.reasons) }, uniquingKeysWith: +)
        var result = Forgetting(verdicts: own.map { KeepRule.Verdict(snapshot: $0, reasons: reasons[$0.id] ?? []) })
        if !isDry, !result.gone.isEmpty {
            let (forgotten, copies) = try await forget(Set(result.gone.map(\.id)), observer: observer)
            result.headCopies = copies
            for (index, verdict) in result.verdicts.enumerated()
            where verdict.reasons.isEmpty && !forgotten.contains(verdict.snapshot.id) {
                result.verdicts[index].reasons = ["pinned"]
            }
        }
        return result
    }

    /// Edits the notes of snapshots in one change of the history.
    func annotate(
        _ snapshots: [Snapshot], observer: @escaping Observer, _ edit: @escaping @Sendable (inout SnapshotNotes) -> Void
    ) async throws {
        guard !snapshots.isEmpty else { return }
        try await writeHistory(.annotate(Set(snapshots.map(\.id)), edit), observer: observer)
    }
}

extension OwnerService {
    /// In a task of its own: it may undo what the command before did, also when the backup is broken off.
    func runAfter(_ set: BackupSet, _ result: String, snapshot: String) async throws -> CommandReport? {
        guard !set.after.isEmpty else { return nil }
        let outcome = await Task {
            try await run(set.after, of: set, ["QULOUD_RESULT": result, "QULOUD_SNAPSHOT": snapshot])
        }.result
        let problem: String? =
            switch outcome {
            case .success(let report): report.hasFailed ? report.ending : nil
            case .failure(let error): "could not be started: \(Failure(explaining: error).message)"
            }
        if let problem {
            logger.tell(
                .commandFailed, "the `after` command of backup set \(set.name) failed",
                [.set: .string(set.name), .error: .string(problem)])
        }
        try sets.afterCommands.finish(set.name, problem: problem)
        return try outcome.get()
    }

    /// Runs the `after` commands that a crash or a power cut prevented.
    func runInterruptedCommands() async {
        for set in sets.all where sets.afterCommands[set.name] == "" {
            // A backup that has begun meanwhile runs the command itself. Failures are recorded by `runAfter`.
            await sets.whileIdle(set) { _ = try? await runAfter(set, "failed", snapshot: "") }
        }
    }
}
