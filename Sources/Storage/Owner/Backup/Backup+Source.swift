import QuloudCore

/// What a backup records and reports about its source.
extension Backup {
    func suspects() async throws -> Set<SystemPath> {
        Set(try await context.observed(DrillRecord.self).values.flatMap(\.differing).map(SystemPath().appending))
    }

    /// The snapshot has their new content, and its warnings speak for them from now on.
    func clearSuspects(of snapshot: Snapshot) async throws {
        guard var record = try await context.observed(DrillRecord.self, of: snapshot.series), !record.differing.isEmpty
        else { return }
        record.differing = []
        try await context.keep(record, of: snapshot.series)
    }

    func finish(_ manifest: ManifestWriter, of walk: TreeWalk, _ task: BackupTask, _ survey: BackupSurvey.Result)
        async throws -> ChunkRef
    {
        try await manifest.catchUp()
        var annex = await walk.annex
        for root in survey.unreadable {
            guard let path = root.treePath else { continue }
            annex.add(ManifestAnnex.Problem(path: path, reason: root.error.description))
        }
        if task.recordsExclusions, try await !mayHaveOlderReaders(task.vault) {
            annex.exclusions = await exclusions(of: walk)
        }
        if survey.hasOwnAccounts {
            annex.users = await names(of: await manifest.accounts[.user] ?? [], .user)
            annex.groups = await names(of: await manifest.accounts[.group] ?? [], .group)
        }
        return try await manifest.finish(naming: await walk.databases, annex: annex)
    }

    /// A member of an earlier release could not open the snapshot if it recorded its exclusions.
    private func mayHaveOlderReaders(_ vault: String) async throws -> Bool {
        guard try await context.catalog.trustedVaults().contains(vault) else { return false }
        return try await context.catalog.summary().byNode.contains { holder in
            context.stores[holder.node.id] == nil && holder.profile?.has(.exclusions) == false
        }
    }

    private func exclusions(of walk: TreeWalk) async -> SavedExclusions? {
        if let saved = await walk.exclusions.saved { return saved }
        let text =
            "the exclude patterns and skipped mounts take more than \(SavedExclusions.sizeMax >> 10) KiB, so the snapshot "
            + "does not record them, and `restore --delete` cannot tell what is extra; exclude whole folders, or use wildcards"
        observer(.note(Note(.backupDoubtful, text)))
        return nil
    }

    private func names(of numbers: Set<UInt32>, _ kind: AccountKind) async -> [UInt32: String] {
        let (names, leftOut) = await context.savedNames(of: numbers, kind)
        if leftOut > 0 {
            let text = "the names of \(Wording.count(leftOut, kind.rawValue)) are not saved, only their numbers"
            observer(.note(Note(.backupDoubtful, text)))
        }
        return names
    }

    /// Says which partial snapshots of its series a new snapshot has not replaced.
    func explainPartials(besides snapshot: Snapshot) async throws {
        for partial in try await context.catalog.allSnapshots().partial where partial.series == snapshot.series {
            guard !partial.notes.isPinned else { continue }
            let text =
                "partial snapshot \(partial.id.short) is kept, because it has more data than this backup; "
                + "restore what you miss from it, then run `quloud forget \(partial.id.short)`"
            observer(.note(Note(.backupDoubtful, text)))
        }
    }

    func facts(
        of walk: TreeWalk, _ manifest: ManifestWriter, _ task: BackupTask, _ survey: BackupSurvey.Result
    ) async -> SourceFacts {
        var facts = await walk.facts
        facts.dump = task.dump
        for stream in task.streams {
            guard let text = stream.omission.value else { continue }
            observer(.note(Note(.backupDoubtful, subject: PathText.text(stream.path), text)))
        }
        facts.streams = Set(task.streams.compactMap { TreePath(Array($0.path.dropFirst())) })
        if task.copiesDatabases, context.databases != nil { facts.databases = Set(await walk.databases.map(\.path)) }
        facts.lacksRoots = !survey.unreadable.isEmpty
        facts.damaged = await manifest.reread.damaged(in: tree)
        let named = NamedPaths(survey.named)
        let mounts = await tree.mountPoints().filter { named.contains($0) || !named.folders(above: $0).isEmpty }
        facts.mounts = Set(mounts.compactMap { TreePath(Array($0.dropFirst())) })
        for path in survey.unreadable.filter(\.isDevice).compactMap(\.treePath) {
            facts.add(SourceWarning(.device, at: path))
        }
        return facts
    }

    /// Two lists may be different jobs, or hold only what has changed, so neither stands in for the other.
    func explainNewList(_ snapshot: Snapshot, after previous: [Snapshot]) {
        guard snapshot.notes.set.isEmpty, snapshot.notes.pathListMark != nil else { return }
        let lists = previous.filter {
            $0.notes.set.isEmpty && $0.notes.pathListMark != nil && $0.roots == snapshot.roots
        }
        guard !lists.isEmpty, !lists.contains(where: { $0.series == snapshot.series }) else { return }
        let text =
            "this list differs from earlier ones, so it is not checked for missing files, and retention keeps each list; "
            + "for a regular backup, use a set with excludes"
        observer(.note(Note(.backupDoubtful, text)))
    }

    /// The snapshot does not count warnings as problems: they end when the owner accepts them, and its counts stay.
    func report(_ result: SourceCheck.Result, _ progress: ProgressMeter<BackupProgress>) {
        for note in result.notes { observer(.note(note)) }
        let warnings = result.record.warnings.filter(\.cause.isProblemOfBackup)
        for warning in warnings { observer(.note(warning.note)) }
        let hasUnexplainedMarks = !result.marks.isEmpty && result.record.warnings.allSatisfy { $0.baseline == nil }
        progress.update { $0.problems += warnings.count + (hasUnexplainedMarks ? result.marks.count : 0) }
    }
}

extension OwnerContext {
    /// The names of accounts, as far as a manifest has room for them.
    func savedNames(of numbers: Set<UInt32>, _ kind: AccountKind) async -> (names: [UInt32: String], leftOut: Int) {
        let all = await accounts?.names(of: numbers, kind) ?? [:]
        let names = all.filter { $0.value == $0.value.plain(sizeMax: ManifestAnnex.accountNameMax) }
        let kept = names.sorted { $0.key < $1.key }.prefix(ManifestAnnex.accountsMax)
        return (Dictionary(uniqueKeysWithValues: kept.map { ($0.key, $0.value) }), all.count - kept.count)
    }
}

extension SourceWarning {
    /// The journal keeps `backupDoubtful`, so that event names no file and quotes no command.
    fileprivate var note: Note {
        let subject = PathText.text(SystemPath().appending(path))
        let isOfFile = cause == .dumpFailed || cause == .damaged
        let kept = baseline.map { "; snapshot \($0.short) is kept" } ?? ""
        let text = cause.text(path: isOfFile ? "this file" : "this path", detail: isOfFile ? "" : detail)
        return Note(isOfFile ? .fileUnread : .backupDoubtful, subject: subject, text + kept)
    }
}

extension Snapshot {
    init(
        _ id: SnapshotID, at time: Timestamp, _ task: BackupTask, _ survey: BackupSurvey.Result, manifest: ChunkRef,
        _ counts: BackupProgress
    ) {
        let paths = survey.roots.map(\.path)
        // An import is verified against its roots.
        var (roots, mark) = task.importedFrom == nil ? PathListMark.summary(of: paths) : (paths, nil)
        // A list is still the same list when some of its paths are gone.
        if !survey.unreadable.isEmpty, task.importedFrom == nil {
            let whole = PathListMark.summary(of: task.namedRoots)
            if whole.mark != nil {
                (roots, mark) = (whole.roots.filter { paths.contains(where: $0.contains) }, whole.mark)
            }
        }
        var notes = task.notes
        if let mark { notes.tags.append(mark.tag) }
        self.init(
            id: id, number: 0, createdAt: time, label: task.label, host: task.host, base: [], roots: roots,
            manifest: manifest, files: counts.files, directories: counts.directories, bytes: counts.bytes,
            problems: counts.problems, notes: notes)
    }
}

extension BackupTask {
    /// The series that its snapshot belongs to.
    package var series: Series { Series(set: notes.set, roots: namedRoots) }

    fileprivate var namedRoots: [TreePath] { (try? BackupSurvey.roots(paths + unreadable.map(\.path))) ?? [] }
}
