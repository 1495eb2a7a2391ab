import QuloudCore

/// Ends the slices of one backup: stores what was read, saves the place, makes a partial snapshot at each checkpoint, and
/// lets waiting work go first.
actor Checkpoints {
    nonisolated let slices: Slices
    nonisolated let log: ResumeLog

    private let context: OwnerContext
    private let task: BackupTask
    private let survey: BackupSurvey.Result
    private let run: PlacingRun
    private let manifest: ManifestWriter
    private let history: HistoryGuard
    /// Of the last partial snapshot.
    private var published = BackupProgress()
    /// Nothing of this series can be restored yet.
    private var isFirst = false
    /// Other work has the turn.
    private var isResting = false
    /// All that was read is stored, and only the head is missing.
    private var isPublishing = false
    private let stop: BackupStop

    /// Items and segments that are kept for `salvage`: about 10,000 small files, in 5 MB.
    private static let openingMax = 20_000

    init(
        _ context: OwnerContext, of task: BackupTask, _ survey: BackupSurvey.Result, run: PlacingRun,
        manifest: ManifestWriter, history: HistoryGuard, turn: Turn, stop: BackupStop
    ) async throws {
        self.context = context
        self.task = task
        self.survey = survey
        self.run = run
        self.manifest = manifest
        self.history = history
        self.stop = stop
        slices = Slices(context, turn: turn) { stop.isAsked }
        log = try await ResumeLog(context, of: task.series)
        try await log.beginSlice()
        guard Self.areMade(for: task, in: context) else { return }
        let series = task.series
        isFirst = try await !context.catalog.allSnapshots().contains { $0.series == series }
        if isFirst { await manifest.keepOpening(upTo: Self.openingMax) }
    }

    /// An import has its source still, and an export ends on a disk that holders' heads know nothing of.
    static func areMade(for task: BackupTask, in context: OwnerContext) -> Bool {
        task.isRereadable && task.importedFrom == nil && context.policy.exportDisk == nil
    }

    /// - Parameter annex: of the entries before `place`.
    func endSlice(at place: WalkPlace, annex: ManifestAnnex) async throws {
        let isLast = stop.isAsked
        let isCheckpoint = slices.end() || isLast && place.counts.files > 0
        let draft = isCheckpoint && isWorthASnapshot(place) ? try await draftSnapshot(at: place, annex) : nil
        let needs = try await manifest.save()
        try await run.flush()
        try await log.endSlice(at: place, parts: needs.parts, chunks: needs.chunks)
        if let draft {
            isPublishing = true
            defer { isPublishing = false }
            try await history.check()
            try await HeadKeeper(context).spread(HistoryWriter(context).finish(draft).head)
            published = place.counts
            isFirst = false
            await manifest.keepOpening(upTo: 0)
        }
        if isLast || draft != nil && stop.isAsked { throw BackupStopped() }
        isResting = true
        try await slices.beginNext()
        isResting = false
        try await log.beginSlice()
        await run.resume()
    }

    /// Throws `BackupStopped` when the node stops and cannot wait any longer for the upload of what was read.
    func watchForStop() async throws -> Never {
        try await stop.untilAsked()
        repeat { try await context.time.sleep(for: BackupStop.uploadPatience) } while isPublishing
        throw BackupStopped()
    }

    /// After a stop has ended the run of a first backup: makes a partial snapshot of the files that have arrived.
    func salvage(_ walk: TreeWalk) async throws {
        guard isFirst else { return }
        // A prune may have the turn.
        if isResting { try await slices.beginNext() }
        let walked = await manifest.opening(followedBy: walk.items)
        let stored = try await StoredEntries(among: walked) { try await walk.areStored($0) }
        guard stored.counts.files > 0, let edge = stored.edge else { return }
        let known = await walk.annex
        let fresh = try await PlacingRun(context, vault: run.stage.vault, isUrgent: true)
        let (draft, _) = try await fresh.placing { [context] in
            let writer = ManifestWriter(stage: fresh.stage, catalog: context.catalog)
            try await writer.add(stored.items)
            var counts = stored.counts
            counts.problems = known.problems.count
            let place = WalkPlace(next: edge, counts: counts)
            return try await self.draftSnapshot(
                at: place, known, lacking: "all entries from here on", of: writer, through: fresh.stage)
        }
        try await history.check()
        try await HeadKeeper(context).spread(HistoryWriter(context).finish(draft).head)
    }

    private func isWorthASnapshot(_ place: WalkPlace) -> Bool {
        Self.areMade(for: task, in: context) && place.counts.readBytes > published.readBytes
    }

    private func draftSnapshot(at place: WalkPlace, _ known: ManifestAnnex) async throws -> HistoryWriter.Draft {
        try await draftSnapshot(
            at: place, known, lacking: "this entry and those after it", of: manifest, through: run.stage)
    }

    private func draftSnapshot(
        at place: WalkPlace, _ known: ManifestAnnex, lacking: String, of manifest: ManifestWriter,
        through stage: SealingStage
    ) async throws -> HistoryWriter.Draft {
        var annex = ManifestAnnex()
        let reason = "this is a partial snapshot: the backup had not saved \(lacking)"
        annex.add(ManifestAnnex.Problem(path: place.next, reason: reason))
        for problem in known.problems { annex.add(problem) }
        annex.users = await names(.user, in: manifest)
        annex.groups = await names(.group, in: manifest)
        var counts = place.counts
        counts.problems += 1
        var snapshot = Snapshot(
            SnapshotID(context.entropy.bytes32()), at: try await context.retentionTime(), task, survey,
            manifest: try await manifest.finishCopy(annex: annex), counts)
        snapshot.notes.isPartial = true
        return try await HistoryWriter(context).draft(.add(snapshot), through: stage)
    }

    private func names(_ kind: AccountKind, in manifest: ManifestWriter) async -> [UInt32: String] {
        await context.savedNames(of: manifest.accounts[kind] ?? [], kind).names
    }
}
