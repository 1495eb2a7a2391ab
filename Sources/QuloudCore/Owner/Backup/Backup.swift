import QuloudCrypto

package struct BackupResult: Sendable {
    package let snapshot: Snapshot
    package let progress: BackupProgress
    package let placement: PlacementSummary
    /// Holders that keep the new catalog head.
    package let headCopies: Int
    /// Chunks that it needs and that are on fewer nodes than wanted.
    package let chunksBelowQuorum: Int
    /// Every chunk of the snapshot, its manifest and the list of snapshots is on as many nodes as wanted, and the head that
    /// leads from the recovery words to them, too.
    package let isProtected: Bool
    /// Patterns that decided nothing.
    package let idleExcludes: [[UInt8]]
}

package enum BackupError: Error, Sendable, Equatable {
    /// No holder took some chunk at all: nothing is recorded as a snapshot.
    case unplaced(chunks: Int)
    /// A pattern leaves out what was named.
    case excluded(SystemPath, by: [UInt8])
    /// What was named is this node's own data, or in it.
    case ownData(SystemPath)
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
    /// Reads every file, whatever the cache says.
    package var forcesReading = false
    /// SQLite databases are taken from a copy of one moment, where this owner can make one.
    package var copiesDatabases = true
    /// Looks ahead of what is read, so that progress knows a total.
    package var countsAhead = false

    package init(_ paths: [SystemPath]) { self.paths = paths }
}

/// Backs up folders: walk, cut, seal, place, and at the end record the snapshot.
package struct Backup: Sendable {
    private let context: OwnerContext
    private let tree: any SourceTree
    private let observer: Observer

    package init(_ context: OwnerContext, tree: any SourceTree, observer: @escaping Observer) {
        self.context = context
        self.tree = tree
        self.observer = observer
    }

    package func run(_ task: BackupTask) async throws -> BackupResult {
        let progress = ProgressMeter(BackupProgress(), time: context.time) { [observer] in observer(.backup($0)) }
        let survey = try await BackupSurvey(tree: tree).run(task)
        progress.update { $0.problems += survey.unreadable.count }
        for missing in survey.unreadable { observer(.note(missing.note)) }
        let run = try await PlacingRun(
            context, vault: try await context.vaults.current(task.vault), progress: progress)
        let stage = run.stage
        let manifest = ManifestWriter(stage: stage, catalog: context.catalog)
        let exceptions = TreeWalk.Exceptions(
            rules: ExcludeRules(task.excludes), leavesOut: task.leavesOut, own: survey.own,
            forcesReading: task.forcesReading, copiesDatabases: task.copiesDatabases)
        let walk = TreeWalk(
            context, tree: tree, stage: stage, manifest: manifest,
            epochs: try await context.vaults.all().epochs(of: task.vault), exceptions: exceptions,
            progress: progress, note: { [observer] in observer(.note($0)) })
        let look = LookAhead(
            tree: tree, survey: survey, exceptions: exceptions, oneFileSystem: context.settings.oneFileSystem)
        let count = CountAhead(look: look, time: context.time, progress: progress, mayLook: { stage.isFull })

        // Chunks that are known already are to be on as many nodes as those of this run.
        try await context.catalog.setQuorum(to: context.settings.usualQuorum ?? context.settings.quorum)
        let previous = try await context.catalog.snapshots()
        let createdAt = try await context.retentionTime()
        let id = SnapshotID(context.entropy.bytes32())
        let (writer, history) = (HistoryWriter(context), HistoryGuard(context))
        let made = try await beside(history, run) {
            try await count.during(task.countsAhead) { try await walk.run(roots: survey.roots, named: survey.named) }
            let root = try await manifest.finish(naming: await walk.databases)
            warnOfEmptiness(survey.roots.map(\.path), previous, progress)
            let counts = progress.value
            let snapshot = Snapshot(
                id: id, number: 0, createdAt: createdAt, label: task.label, host: task.host,
                base: [], roots: survey.roots.map(\.path), manifest: root,
                files: counts.files, directories: counts.directories, bytes: counts.bytes, problems: counts.problems,
                notes: task.notes)
            let pointers = pointers(of: task, to: root, await manifest.digest, await walk.newVersions)
            return try await writer.draft(.add(snapshot, moving: pointers), through: stage)
        }
        progress.finish()
        for note in made.placement.notes { observer(.note(note)) }
        guard made.placement.failed == 0 else { throw BackupError.unplaced(chunks: made.placement.failed) }
        // Whoever became a holder only now, or was not there at first.
        try await history.check()
        let written = try await writer.finish(made.draft)
        guard let snapshot = written.added.first else { throw CancellationError() }
        let copies = try await HeadKeeper(context).spread(written.head).kept.count
        // What a holder did not renew it may not have: it is asked for a proof, and what is lost placed anew.
        if made.renewal.refused > 0 { _ = try await Audit(context, tree: tree, observer: observer).run(.due) }
        let below = try await completeKnownChunks(of: snapshot, written.head, after: made.placement)
        let hasEnded = try await RenewLeases(context).ended(atMost: 1) > 0
        return BackupResult(
            snapshot: snapshot, progress: progress.value, placement: made.placement, headCopies: copies,
            chunksBelowQuorum: below, isProtected: below == 0 && !hasEnded && copies >= context.settings.copies,
            idleExcludes: await walk.idleExcludes)
    }

    /// Brings what was stored before onto as many nodes as this backup wants. Returns how many chunks are on too few all the same.
    private func completeKnownChunks(
        of snapshot: Snapshot, _ head: HeadRecord, after placement: PlacementSummary
    ) async throws -> Int {
        if context.settings.usualQuorum != nil || context.settings.pieces != nil { try await raiseQuorum(of: snapshot) }
        try await warnOfWeakerChunks(in: snapshot)
        let below = try await belowQuorum(snapshot, head)
        guard below > 0, placement.partial == 0 else { return below }
        try await completeEarlierRuns()
        return try await belowQuorum(snapshot, head)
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

    /// How many chunks that the snapshot, or the way to it, needs are on too few nodes. What others lost is no fault of this one.
    private func belowQuorum(_ snapshot: Snapshot, _ head: HeadRecord) async throws -> Int {
        var page = try await context.catalog.chunksBelowQuorum(after: nil, limit: 256)
        guard !page.isEmpty else { return 0 }
        var wanted = WantedChunks(context)
        try await wanted.add(snapshot)
        try await wanted.add(head)
        var count = 0
        while let last = page.last {
            count += try await context.catalog.numbers(of: page.map(\.id)).values.count { wanted.contains($0) }
            page = try await context.catalog.chunksBelowQuorum(after: last.id, limit: 256)
        }
        return count
    }

    /// What was known already is to be on as many nodes as what this backup placed: its files where it wants more than others, and always
    /// what leads to them.
    private func raiseQuorum(of snapshot: Snapshot) async throws {
        let (reader, quorum) = (ManifestReader(context), context.settings.quorum)
        let parts = try await reader.root(of: snapshot).parts
        let leading = [snapshot.manifest.id] + parts.joined().map(\.id)
        try await context.catalog.raiseQuorum(of: leading, to: context.settings.copies)
        guard context.settings.usualQuorum != nil else { return }
        for part in parts {
            try await context.catalog.raiseQuorum(of: reader.chunks(in: part) + part.map(\.id), to: quorum)
        }
    }

    /// A chunk stays as it was placed first, by another set or by an earlier setting.
    private func warnOfWeakerChunks(in snapshot: Snapshot) async throws {
        guard try await context.catalog.summary().chunksInPieces > 0 || context.settings.pieces != nil else { return }
        let (reader, wanted) = (ManifestReader(context), context.settings.spare)
        var least = wanted
        for part in try await reader.root(of: snapshot).parts {
            let chunks = try await context.catalog.chunks(reader.chunks(in: part)).values
            least = chunks.map(\.spare).reduce(least, min)
        }
        guard least < wanted else { return }
        let text =
            "some of this was stored before in a way that lets \(least) of its holders be lost, not \(wanted): "
            + "quloud key rotate --reseal places it anew"
        observer(.note(Note(.placingWeaker, text)))
    }

    /// A disk that is not mounted looks like an empty folder.
    private func warnOfEmptiness(
        _ roots: [TreePath], _ previous: [Snapshot], _ progress: ProgressMeter<BackupProgress>
    ) {
        guard progress.value.files == 0, let last = previous.last(where: { $0.roots == roots }), last.files > 0 else {
            return
        }
        progress.update { $0.problems += 1 }
        observer(
            .note(
                Note(
                    .backupDoubtful,
                    "no file was found where the last backup found \(last.files): is the disk mounted? Earlier snapshots "
                        + "have them")))
    }

    /// A run that was interrupted leaves chunks on fewer nodes than wanted, and this one found them known.
    private func completeEarlierRuns() async throws {
        do {
            _ = try await Heal(context, tree: tree, observer: observer).run()
        } catch let error as CatalogError {
            throw error
        } catch {
            try Task.checkCancellation()
            observer(
                .note(Note(.placingBehind, "what earlier runs left on too few nodes is not complete yet: \(error)")))
        }
    }

    private enum Part: Sendable {
        case placed(HistoryWriter.Draft, PlacementSummary)
        case checked
        case renewed(RenewLeases.Renewal)
    }

    /// Places what is produced, while the catalog is compared with what holders keep, and leases are renewed. The first to fail stops
    /// the others. So does a catalog that is not the newest.
    private func beside(
        _ history: HistoryGuard, _ run: PlacingRun,
        produce: @escaping @Sendable () async throws -> HistoryWriter.Draft
    ) async throws -> (draft: HistoryWriter.Draft, placement: PlacementSummary, renewal: RenewLeases.Renewal) {
        try await withThrowingTaskGroup(of: Part.self) { group in
            group.addTask {
                try await history.check()
                return .checked
            }
            // What is taken for stored must stay so, also for whoever backs up without a node that runs.
            group.addTask { .renewed(try await RenewLeases(context).renewal()) }
            group.addTask {
                let (draft, placement) = try await run.placing(produce)
                return .placed(draft, placement)
            }
            var placed: (HistoryWriter.Draft, PlacementSummary)?
            var renewal = RenewLeases.Renewal()
            for try await part in group {
                switch part {
                case .renewed(let done): renewal = done
                case .placed(let draft, let placement): placed = (draft, placement)
                case .checked: break
                }
            }
            guard let (draft, placement) = placed else { throw CancellationError() }
            return (draft, placement, renewal)
        }
    }
}

extension BackupError: ExplainedError {
    package var failure: Failure {
        switch self {
        case .unplaced(let chunks):
            Failure(
                .partly, "no holder took \(chunks) of the chunks: the snapshots stay as they were",
                hint:
                    "check that holders run and have room (quloud doctor), then try again: it goes on from here"
            )
        case .excluded(let path, let pattern):
            Failure(
                .usage,
                "the pattern \(PathText.text(pattern)) leaves out \(PathText.text(path)), which is to be backed up",
                hint: "drop one of the two; patterns stand in [owner] excludes and in --exclude")
        case .ownData(let path):
            Failure(
                .usage, "\(PathText.text(path)) is this node's own data, which it does not back up",
                hint: "what holders keep brings it back: quloud recover")
        }
    }
}
