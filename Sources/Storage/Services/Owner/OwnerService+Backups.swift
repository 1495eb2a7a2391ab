import QuloudCore
import QuloudOwner
import QuloudRuntime
import QuloudSystem

/// Backups and restores.
extension OwnerService {
    /// - Parameters:
    ///   - source: where the paths are, if not on this machine.
    ///   - settings: other than the usual ones, for this backup.
    package func backup(
        _ task: BackupTask, from source: (any SourceTree)? = nil, with settings: OwnerSettings? = nil,
        observer: @escaping Observer
    ) async throws -> BackupResult {
        let tree = source ?? task.view(of: tree)
        // The backup will not store again what the catalog says is there.
        await self.context.stores.checkDisks.value()
        let reach = (settings ?? self.context.settings).reach
        try await self.context.stores.awaitOpening.value { [context = self.context] in
            reach.includes(store: $0) && context.hasNowhereToStore(reach)
        }
        let context = await workContext(with: settings)

        var task = task
        task.isRereadable = source == nil
        let retried = try await RetriedWork(task, of: tree, in: context)
        do {
            let result = try await makingSpace(
                for: retried, isRepeatable: task.isRereadable, appliesPolicies: true, observer
            ) {
                try await takingTurns(.backup, for: task.series, named: task.notes.set, observer) {
                    [task] observer, turn in
                    // A source may have answered while this backup waited for its turn.
                    if task.isRereadable { try await requireRestored(task.series) }
                    sets.runningReaches.update { $0[task.series.key] = context.settings.reach }
                    defer { sets.runningReaches.update { $0[task.series.key] = nil } }
                    return try await history.watching {
                        try await Backup(context, tree: tree, turn: turn, stop: stop, observer: observer).run(task)
                    }
                }
            }
            try await context.stores.examineSources.value(result.snapshot)
            try await relieveFullStores(observer)
            try await noteGrowth(of: context.stores.writable)
            return result
        } catch is BackupStopped {
            // It ends with all other work, so that it does not count as a failure.
            await untilCancelled()
            throw CancellationError()
        }
    }

    /// Before the node stops: has running backups make a checkpoint. They then wait to be cancelled.
    package func checkpointBackups() async {
        guard await !stop.ask(context.time) else { return }
        logger.tellFailure(
            of: "checkpoint", Failure(.partly, "the holders did not take it in time"),
            saying: "a backup was stopped without a new partial snapshot; the next one resumes it")
    }

    package func restore(
        _ snapshot: Snapshot, _ paths: [TreePath], into target: any RestoreTree, observer: @escaping Observer,
        namedMax: Int = 100, without superseded: Restore.Superseded? = nil, filter: RestoreFilter? = nil,
        accounts: AccountMap = AccountMap(), place: SystemPath? = nil
    ) async throws -> RestoreProgress {
        try await requireStore(of: snapshot)
        let context = await workContext()
        let (result, took) = try await timed {
            try await board.showing(.restore, snapshot.notes.set, to: observer) { shown in
                try await Restore(
                    context, target: target, observer: shown.observer, namedMax: namedMax, accounts: accounts,
                    place: place
                )
                .run(snapshot, select: paths, without: superseded, filter: filter)
            }
        }
        tell(result, of: snapshot, took)
        await note(
            .snapshotRestored(
                SnapshotRecord(snapshot), files: UInt64(clamping: result.files), bytes: UInt64(clamping: result.bytes),
                failed: UInt64(clamping: result.problems)))
        return result
    }

    /// - Parameters:
    ///   - paths: as somebody named them: absolute.
    ///   - patterns: besides those of the configuration.
    ///   - caseless: further patterns, which ignore letter case.
    func task(backingUp paths: [[UInt8]], without patterns: [[UInt8]], orAnyCaseOf caseless: [[UInt8]] = []) async
        -> BackupTask
    {
        var task = BackupTask([])
        for path in paths {
            do throws(TreeError) {
                task.paths.append(try await tree.resolve(path))
            } catch {
                task.unreadable.append(RootUnreadable(path: path, error: error))
            }
        }
        let exact = folders.excludes.map { Array($0.utf8) } + patterns
        for (index, source) in (exact + caseless).enumerated() {
            var pattern = ExcludePattern(folders.home.expanding(pattern: source), ignoresCase: index >= exact.count)
            // Folders are named by the places that their links lead to: so are patterns.
            if let folder = pattern.absoluteFolder {
                pattern = pattern.leading(to: await tree.resolvePresent(folder.isEmpty ? [UInt8(ascii: "/")] : folder))
            }
            task.excludes.append(pattern)
        }
        task.host = folders.host
        task.own = folders.own + folders.mounts()
        task.ownStalled = folders.stalled()
        return task
    }
}
