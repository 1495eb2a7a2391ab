import QuloudCore
import QuloudOwner

extension RestoreSelection {
    /// - Parameter assumesExclusions: `--assume-excludes`.
    /// - Throws: `Failure` if the snapshot cannot tell what is extra.
    func extras(
        of choice: SnapshotChoice, at target: SystemPath, assumesExclusions: Bool, _ owner: OwnerService
    ) async throws -> ExtraEntries {
        let snapshot = choice.snapshot
        let annex = try await owner.browser.annex(of: snapshot)
        let isRecorded = annex.exclusions != nil
        let set = owner.sets.all.first { $0.name == snapshot.notes.set }
        let needsPatterns =
            !isRecorded
            && (snapshot.notes.tags.contains(SnapshotNotes.excludesTag) || set == nil && !snapshot.notes.set.isEmpty)
        func refusal(_ doubt: String, hint: String = "restore without --delete, or choose another snapshot") -> Failure
        {
            Failure(
                .usage, "--delete cannot tell which files are extra: snapshot \(snapshot.id.short) \(doubt)",
                hint: "nothing was changed; \(hint)")
        }
        if let doubt = BackupScope.doubt(about: snapshot, annex) { throw refusal(doubt) }
        if needsPatterns, excludes.isEmpty, !assumesExclusions {
            throw refusal("does not record what its backup excluded", hint: "give the same patterns with --exclude")
        }
        // As from a disk that was not mounted.
        for root in snapshot.roots where choice.paths.isEmpty || choice.paths.contains(where: { $0.contains(root) }) {
            guard try await owner.browser.entry(at: root, in: snapshot)?.kind == .directory,
                try await owner.browser.entries(of: root, in: snapshot, isDeep: true, after: nil, limit: 1).isEmpty
            else { continue }
            throw refusal("has nothing in \(RawText(bytes: snapshot.base.appending(root)))")
        }
        var task = await owner.task(backingUp: [], without: [])
        do {
            if let set { task = try await owner.work(of: set, forcesReading: false, label: "").0 }
        } catch  where isRecorded {
            // The set's exclude file may be among what is being restored.
        }
        let filter = try filter()
        var extras = await ExtraEntries(
            of: snapshot, annex, in: owner.browser, at: target, on: owner.tree, sparing: task
        ) { filter.matches($0, isFolder: $1) }
        extras.assumesExclusions = assumesExclusions || needsPatterns
        return extras
    }
}

extension ExtraEntries.Counts {
    /// nil if nothing was in doubt.
    func warning(about snapshot: Snapshot) -> NoteReport? {
        guard doubtful > 0 else { return nil }
        let entries = Wording.count(
            doubtful, "file or folder that it lacks stays", "files or folders that it lacks stay")
        let text =
            "it does not record what its backup excluded, so \(entries); if that backup excluded the same as today's, "
            + "add --assume-excludes, and check the result with --dry-run first"
        return NoteReport(isWarning: true, subject: "snapshot \(snapshot.id.short)", text: text)
    }
}
