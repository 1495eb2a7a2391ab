import QuloudCore
import QuloudCrypto

package struct BackupResult: Sendable {
    package let snapshot: Snapshot
    package let progress: BackupProgress
    package let placement: PlacementSummary
    /// Holders that keep the new catalog head, or one that follows it.
    package let headCopies: Int
    /// Chunks that it needs and that are on fewer nodes than wanted.
    package let chunksBelowQuorum: Int
    package let outlook: RestoreOutlook
    /// Holders that have chunks of this owner and did not answer.
    package let offlineHolders: Set<NodeID>
    /// Patterns that decided nothing.
    package let idleExcludes: [[UInt8]]
    package let warnings: [SourceWarning]
    /// The earlier snapshots that this backup has put on hold.
    package let held: [SnapshotID]

    package var isProtected: Bool { outlook.isProtected }
}

/// What to back up, and how.
package struct BackupTask: Sendable {
    /// Absolute, without trailing slashes, links resolved.
    package var paths: [SystemPath]
    /// What was named, too, and cannot be read: the rest is backed up all the same.
    package var unreadable: [RootUnreadable] = []
    package var label = ""
    package var host = ""
    package var notes = SnapshotNotes()
    /// Which keys the data is sealed with.
    package var vault = KeyRing.usual
    package var excludes: [ExcludePattern] = []
    package var leavesOut = LeftOut()
    /// Directories that are never read, by whatever path they are reached: this node's own data.
    package var own: [SystemPath] = []
    /// Those of them on a disk that does not respond. Looking at one would hold up the backup.
    package var ownStalled: [SystemPath] = []
    /// Paths whose content is read elsewhere.
    package var places: [SourcePlace] = []
    /// Mount points below the paths that their places do not have.
    package var omittedMounts: Set<SystemPath> = []
    /// Each is among the paths, too.
    package var streams: [SourceStream] = []
    /// Size and modification time alone tell whether a file has changed.
    package var ignoresInodes = false
    /// Reads every file, whatever the cache says.
    package var forcesReading = false
    /// SQLite databases are taken from a copy of one moment, where this owner can make one.
    package var copiesDatabases = true
    /// Looks ahead of what is read, so that progress knows a total.
    package var countsAhead = false
    /// When another program made the snapshot that is imported. Its files are old, so they bypass the file cache, and
    /// are read a second time to verify the snapshot before it is recorded.
    package var importedFrom: Timestamp?
    /// The paths are this machine's, and not a stream that can be read only once.
    package var isRereadable = true
    /// Compares the snapshot with the last of its series. Not for objects, whose versions are unrelated.
    package var checksSource = true
    package var dump: DumpRun?
    /// Judges what was read, before it becomes a snapshot. Throws to prevent the snapshot.
    package var accept: @Sendable (BackupProgress) throws -> Void = { _ in }

    package init(_ paths: [SystemPath]) { self.paths = paths }
}

/// Backs up folders: walk, cut, seal, place, and at the end record the snapshot.
package struct Backup: Sendable {
    let context: OwnerContext
    let tree: any SourceTree
    let observer: Observer
    private let turn: Turn
    private let stop: BackupStop

    package init(
        _ context: OwnerContext, tree: any SourceTree, turn: Turn = .unshared, stop: BackupStop = BackupStop(),
        observer: @escaping Observer
    ) {
        self.stop = stop
        self.turn = turn
        self.context = context
        self.tree = tree
        self.observer = observer
    }

    /// - Throws: also `BackupStopped`.
    package func run(_ task: BackupTask) async throws -> BackupResult {
        var task = task
        task.notes.reach = context.settings.reach
        let stop = Checkpoints.areMade(for: task, in: context) ? stop : BackupStop()
        let release = stop.hold()
        defer { release() }
        guard !stop.isAsked else { throw BackupStopped() }
        let forecast = try await SpaceForecast(context, for: task)
        return try await TransferProgress.showing(
            BackupProgress(), context.limits, context.time, to: observer, report: { forecast.report($0, to: $1) }
        ) { progress in
            do {
                return try await run(task, progress, until: stop, saved: release)
            } catch {
                if !Task.isCancelled, !(error is BackupStopped) { forecast.warn(about: progress.value, observer) }
                throw error
            }
        }
    }

    /// - Parameter saved: called once holders have the head that leads to the snapshot.
    private func run(
        _ task: BackupTask, _ progress: ProgressMeter<BackupProgress>, until stop: BackupStop, saved: () -> Void
    ) async throws -> BackupResult {
        let survey = try await BackupSurvey(tree: tree).run(task)
        progress.update { $0.problems += survey.unreadable.count }
        for missing in survey.unreadable { observer(.note(missing.note)) }
        let rebundling = try await Rebundling(context, of: task, named: survey.named, tree: tree)
        let run = try await PlacingRun(
            context, vault: try await context.vaults.current(task.vault), progress: progress, observer: observer)
        let stage = run.stage
        let manifest = ManifestWriter(stage: stage, catalog: context.catalog)
        let exceptions = TreeWalk.Exceptions(
            rules: ExcludeRules(task.excludes), leavesOut: task.leavesOut, own: survey.own,
            forcesReading: task.forcesReading, copiesDatabases: task.copiesDatabases,
            usesCache: task.importedFrom == nil, suspects: try await suspects(), ignoresInodes: task.ignoresInodes,
            places: task.places, streams: Set(task.streams.map(\.path)), omittedMounts: task.omittedMounts)
        let (writer, history) = (HistoryWriter(context), HistoryGuard(context))
        let checkpoints = try await Checkpoints(
            context, of: task, survey, run: run, manifest: manifest, history: history, turn: turn, stop: stop)
        let walk = TreeWalk(
            context, tree: tree, stage: stage, manifest: manifest, checkpoints: checkpoints, rebundling: rebundling,
            ownBundles: try await OwnBundles(context, of: task.series),
            epochs: try await context.vaults.all().epochs(of: task.vault), exceptions: exceptions,
            progress: progress, note: { [observer] in observer(.note($0)) })
        let look = LookAhead(
            tree: tree, survey: survey, exceptions: exceptions, oneFileSystem: context.settings.oneFileSystem)
        let count = CountAhead(look: look, time: context.time, progress: progress, mayLook: { stage.isFull })

        // Chunks that are known already are to be on as many nodes as those of this run.
        try await context.catalog.setQuorum(to: context.settings.usualQuorum ?? context.settings.quorum)
        let createdAt = if let made = task.importedFrom { made } else { try await context.retentionTime() }
        let id = SnapshotID(context.entropy.bytes32())
        let checked = Latest<SourceCheck.Result?>(nil)
        let made = try await beside(history, run, checkpoints, walk) {
            let first = try await DatabaseSearch(context: context, task: task, look: look).run()
            try await count.during(task.countsAhead) {
                try await walk.run(roots: survey.roots, named: survey.named, first: first)
            }
            try task.accept(progress.value)
            let root = try await finish(manifest, of: walk, task, survey)
            var snapshot = Snapshot(id, at: createdAt, task, survey, manifest: root, progress.value)
            guard task.importedFrom == nil else {
                try await SourceComparison(context, tree: tree).run(snapshot)
                return try await writer.draft(.add(snapshot), through: stage)
            }
            if task.checksSource {
                let previous = try await context.catalog.snapshots()
                explainNewList(snapshot, after: previous)
                let facts = await facts(of: walk, manifest, task, survey)
                let check = SourceCheck(
                    context: context, tree: task.isRereadable ? tree : nil, new: snapshot, facts: facts)
                checked.set(try await check.run(after: previous))
            }
            snapshot.notes.tags += checked.value?.marks.map(\.tag) ?? []
            let pointers = pointers(of: task, to: root, await manifest.digest, await walk.newVersions)
            return try await writer.draft(
                .add(snapshot, moving: pointers, holds: checked.value?.holds ?? [:]), through: stage)
        }
        if let result = checked.value { report(result, progress) }
        progress.finish()
        try await rebundling.finish(progress.value)
        return try await publish(
            made, of: task, checked.value, history, checkpoints.log, progress.value, await walk.idleExcludes,
            saved: saved)
    }

    /// Records the snapshot, and has holders keep the head that leads to it.
    private func publish(
        _ made: Made, of task: BackupTask, _ checked: SourceCheck.Result?, _ history: HistoryGuard, _ log: ResumeLog,
        _ progress: BackupProgress, _ idleExcludes: [[UInt8]], saved: () -> Void
    ) async throws -> BackupResult {
        // Whoever became a holder only now, or was not there at first.
        try await history.check()
        let written = try await HistoryWriter(context).finish(made.draft)
        guard let snapshot = written.added.first else { throw CancellationError() }
        try await log.finish()
        try await explainPartials(besides: snapshot)
        if let record = checked?.record { try await context.keep(record, of: snapshot.series) }
        if task.isRereadable, task.importedFrom == nil { try await clearSuspects(of: snapshot) }
        let copies = try await HeadKeeper(context).spread(written.head)
        saved()
        // What a holder did not renew it may not have: it is asked for a proof, and what is lost placed anew.
        if made.renewal.refused > 0 { _ = try await Audit(context, tree: tree, observer: observer).run(.due) }
        let unconfirmed = try await RollCall(context).confirmHolders(besides: copies.kept.union(copies.refused))
        try await Audit.ofReverted(context, besides: unconfirmed, tree: tree, observer: observer)
        let protection = try await BackupProtection(
            context, tree: tree, without: unconfirmed, turn: turn, observer: observer
        )
        .complete(snapshot, written.head, after: made.placement)
        return BackupResult(
            snapshot: snapshot, progress: progress, placement: protection.placement,
            headCopies: try await KeptHeads(context, since: written.head).holders.count,
            chunksBelowQuorum: protection.chunksBelowQuorum,
            outlook: protection.outlook, offlineHolders: protection.offlineHolders,
            idleExcludes: idleExcludes, warnings: checked?.record.warnings ?? [],
            held: checked?.holds.filter { $0.value != nil }.keys.sorted() ?? [])
    }

    /// Names that lead to something new from now on.
    private func pointers(
        of task: BackupTask, to manifest: ChunkRef, _ digest: Bytes32, _ databases: [SavedDatabase]
    ) -> [Pointer] {
        guard !task.notes.set.isEmpty else { return [] }
        return [Pointer(name: task.notes.set, content: manifest.id.value, digest: digest)]
            + databases.map {
                Pointer(
                    name: PathText.text(SystemPath().appending($0.path)), content: manifest.id.value, digest: $0.digest)
            }
    }

    private typealias Made = (draft: HistoryWriter.Draft, placement: PlacementSummary, renewal: RenewLeases.Renewal)

    /// Places what is produced, while the catalog is compared with what holders keep, and leases are renewed. The first
    /// to fail stops the others. So does a catalog that is not the newest, and a stop of the node.
    private func beside(
        _ history: HistoryGuard, _ run: PlacingRun, _ checkpoints: Checkpoints, _ walk: TreeWalk,
        produce: @escaping AsyncWork<HistoryWriter.Draft>
    ) async throws -> Made {
        let renewal = Latest(RenewLeases.Renewal())
        // What is taken for stored must stay so, also for whoever backs up without a node that runs.
        let renew: AsyncWork<Void> = {
            _ = try await context.client.askingPeers { renewal.set(try await RenewLeases(context).renewal()) }
        }
        do {
            let (draft, placement) = try await running(until: checkpoints.watchForStop) {
                try await running(beside: [history.check, renew]) { try await run.placing(produce) }
            }
            return (draft, placement, renewal.value)
        } catch is BackupStopped {
            try await checkpoints.salvage(walk)
            throw BackupStopped()
        }
    }
}
