import QuloudCore
import QuloudOwner

/// Compares one step of `restore --all` with the newer steps that cover the same folders, and keeps what has to be told.
actor Overlap {
    /// An entry that a newer snapshot lacks, with all that is in it.
    private struct Absence {
        let path: TreePath
        let newer: Snapshot
        let verdict: AbsenceRule.Verdict
    }

    private let older: Snapshot
    private let newer: [RestorePlan.Step]
    private let owner: OwnerService
    private var rules: [SnapshotID: AbsenceRule] = [:]
    /// Entries come in order, so the last absence of each snapshot answers for the rest of its folder.
    private var last: [SnapshotID: Absence] = [:]
    private var deleted = Tally()
    private var doubtful = Tally()

    private struct Tally {
        private(set) var named: [Absence] = []
        private(set) var count = 0
        private var paths: Set<TreePath> = []

        mutating func add(_ absence: Absence) {
            guard paths.insert(absence.path).inserted else { return }
            count += 1
            if named.count < 20 { named.append(absence) }
        }
    }

    /// nil if no newer step overlaps.
    /// - Parameter newer: the newest first.
    init?(of step: RestorePlan.Step, with newer: [RestorePlan.Step], _ owner: OwnerService) {
        let overlapping = newer.filter { other in
            other.snapshot.base == step.snapshot.base
                && other.roots.contains { root in step.roots.contains { $0.contains(root) || root.contains($0) } }
        }
        guard !overlapping.isEmpty else { return nil }
        older = step.snapshot
        self.newer = overlapping
        self.owner = owner
    }

    /// Files and folders that were left out as deleted. A folder counts once.
    var deletedCount: Int { deleted.count }

    /// Whether a newer step has a later version of the entry, or shows that it was deleted. A newer snapshot that cannot
    /// be read supersedes nothing; its own step reports it.
    func supersedes(_ path: TreePath, isFolder: Bool) async -> Bool {
        var absences: [Absence] = []
        for step in newer where step.roots.contains(where: { $0.contains(path) }) {
            do {
                guard let absence = try await absence(of: path, isFolder: isFolder, in: step.snapshot) else {
                    return !isFolder
                }
                absences.append(absence)
            } catch {
                continue
            }
        }
        if let absence = absences.first(where: { $0.verdict == .deleted }) {
            deleted.add(absence)
            return true
        }
        if let absence = absences.first(where: { $0.verdict != .excluded }) { doubtful.add(absence) }
        return false
    }

    var notes: [NoteReport] {
        var notes = (deleted.named + doubtful.named).map(note)
        func more(_ tally: Tally, _ text: String) {
            let rest = tally.count - tally.named.count
            guard rest > 0 else { return }
            let entries = Wording.count(rest, "more file or folder", "more files or folders")
            notes.append(NoteReport(isWarning: true, subject: "snapshot \(older.id.short)", text: "\(entries) \(text)"))
        }
        more(deleted, "not restored: deleted or moved since; `quloud restore \(older.id.short) --to DIR` restores all")
        more(doubtful, "restored, although newer snapshots lack them")
        return notes
    }

    private func note(_ absence: Absence) -> NoteReport {
        let path = older.base.appending(absence.path)
        let (old, new) = (older.id.short, absence.newer.id.short)
        var text =
            "not restored: it was deleted or moved before snapshot \(new); "
            + "to get it, run `quloud restore \(older.id.short) \(Wording.argument(bytes: path)) --to DIR`"
        if case .unknown(let doubt) = absence.verdict {
            text =
                "restored from snapshot \(old), and may be outdated: the newer snapshot \(new) lacks it, but \(doubt)"
        }
        return NoteReport(isWarning: true, subject: PathText.text(path), text: text)
    }

    /// nil if the snapshot has the entry.
    private func absence(of path: TreePath, isFolder: Bool, in snapshot: Snapshot) async throws -> Absence? {
        if let known = last[snapshot.id], known.path.contains(path) { return known }
        var (missing, place) = (path, path)
        var found = try await owner.browser.entry(at: path, in: snapshot)
        if let found, !isFolder || found.kind == .directory { return nil }
        while found == nil, place.parent != .base {
            (missing, place) = (place, place.parent)
            found = try await owner.browser.entry(at: place, in: snapshot)
        }
        var absence = Absence(path: missing, newer: snapshot, verdict: .excluded)
        if let found, found.kind != .directory {
            // A file or a link has taken the folder's place.
            absence = Absence(path: place, newer: snapshot, verdict: .deleted)
        } else if let found, snapshot.roots.contains(where: { $0.contains(place) }) {
            let gap = try await gap(at: missing, in: found, of: snapshot)
            absence = Absence(path: missing, newer: snapshot, verdict: try await rule(of: snapshot).verdict(on: gap))
        }
        last[snapshot.id] = absence
        return absence
    }

    private func gap(at path: TreePath, in folder: SnapshotEntry, of snapshot: Snapshot) async throws -> AbsenceRule.Gap
    {
        let browser = owner.browser
        var gap = AbsenceRule.Gap(path: path)
        let entry = try await browser.entry(at: path, in: older)
        gap.isFolder = entry?.kind ?? .directory == .directory
        gap.size = entry?.size ?? 0
        let before = try await browser.entry(at: folder.path, in: older)?.attributes
        gap.hasFolderChanged =
            before?.modifiedSeconds != folder.attributes.modifiedSeconds
            || before?.modifiedNanoseconds != folder.attributes.modifiedNanoseconds
        gap.siblings = try await browser.entries(of: folder.path, in: snapshot, limit: 2)
        gap.isFolderOld = folder.attributes.modifiedSeconds < older.createdAt.seconds
        gap.isStillBackedUp =
            owner.sets.all.contains { $0.name == older.notes.set } && older.roots.contains(where: path.contains)
        return gap
    }

    private func rule(of snapshot: Snapshot) async throws -> AbsenceRule {
        if let known = rules[snapshot.id] { return known }
        let annex = try await owner.browser.annex(of: snapshot)
        var scope = BackupScope(of: snapshot, annex)
        if scope == nil, let task = await configuredTask(of: snapshot) {
            scope = BackupScope(of: snapshot, annex, assuming: task)
        }
        let rule = AbsenceRule(scope: scope, doubt: BackupScope.doubt(about: snapshot, annex))
        rules[snapshot.id] = rule
        return rule
    }

    /// After a recovery, the set or its exclude file may not be back yet.
    private func configuredTask(of snapshot: Snapshot) async -> BackupTask? {
        guard !snapshot.notes.set.isEmpty else { return await owner.task(backingUp: [], without: []) }
        guard let set = owner.sets.all.first(where: { $0.name == snapshot.notes.set }) else { return nil }
        return try? await owner.work(of: set, forcesReading: false, label: "").0
    }
}
