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

    init(
        _ context: OwnerContext, of task: BackupTask, _ survey: BackupSurvey.Result, run: PlacingRun,
        manifest: ManifestWriter, history: HistoryGuard, turn: Turn
    ) async throws {
        self.context = context
        self.task = task
        self.survey = survey
        self.run = run
        self.manifest = manifest
        self.history = history
        slices = Slices(context, turn: turn)
        log = try await ResumeLog(context, of: task.series)
        try await log.beginSlice()
    }

    /// - Parameter annex: of the entries before `place`.
    func endSlice(at place: WalkPlace, annex: ManifestAnnex) async throws {
        let isCheckpoint = slices.end()
        let draft = isCheckpoint && isWorthASnapshot(place) ? try await draftSnapshot(at: place, annex) : nil
        let needs = try await manifest.save()
        try await run.flush()
        try await log.endSlice(at: place, parts: needs.parts, chunks: needs.chunks)
        if let draft {
            try await history.check()
            try await HeadKeeper(context).spread(HistoryWriter(context).finish(draft).head)
            published = place.counts
        }
        try await slices.beginNext()
        try await log.beginSlice()
        try await run.resume()
    }

    /// An import has its source still, and an export ends on a disk that holders' heads know nothing of.
    private func isWorthASnapshot(_ place: WalkPlace) -> Bool {
        guard task.isRereadable, task.importedFrom == nil, !context.isExporting else { return false }
        return place.counts.readBytes > published.readBytes
    }

    private func draftSnapshot(at place: WalkPlace, _ known: ManifestAnnex) async throws -> HistoryWriter.Draft {
        var annex = ManifestAnnex()
        let reason = "this is a partial snapshot: the backup had not saved this entry and those after it"
        annex.add(ManifestAnnex.Problem(path: place.next, reason: reason))
        for problem in known.problems { annex.add(problem) }
        annex.users = await names(.user)
        annex.groups = await names(.group)
        var counts = place.counts
        counts.problems += 1
        var snapshot = Snapshot(
            SnapshotID(context.entropy.bytes32()), at: try await context.retentionTime(), task, survey,
            manifest: try await manifest.finishCopy(annex: annex), counts)
        snapshot.notes.isPartial = true
        return try await HistoryWriter(context).draft(.add(snapshot), through: run.stage)
    }

    private func names(_ kind: AccountKind) async -> [UInt32: String] {
        await context.savedNames(of: manifest.accounts[kind] ?? [], kind).names
    }
}
