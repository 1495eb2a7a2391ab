import QuloudCore
import QuloudOwner

/// Why a snapshot, or the part of it that was asked for, is not the whole truth. Every command that reads one says so.
package struct SnapshotCaveats: Codable, Sendable, Equatable {
    package struct Unsaved: Codable, Sendable, Equatable {
        package var path: RawText
        package var reason: String

        var text: String {
            if reason == TreeError.noSuchPath.description { return "did not exist when this snapshot was made" }
            return "not saved correctly in this snapshot: \(reason)"
        }
    }

    package var shrunk: [Recoverability.ShrunkFolder] = []
    /// Entries that the backup could not read, or not consistently.
    package var unsaved: [Unsaved] = []
    /// Further such entries, whose paths the snapshot does not record.
    package var unnamed = 0

    /// Paths that were named for the backup and did not exist, and that no earlier snapshot has: nothing is missing.
    package var absent: [RawText]?

    private static let namedMax = 100

    /// Set for a partial snapshot that lacks some of what was asked for.
    package var isPartial: Bool?

    package init() {}

    package var isEmpty: Bool { self == SnapshotCaveats() }

    /// Whether a reader gets less than was there to be saved.
    package var isFaulty: Bool { !shrunk.isEmpty || !unsaved.isEmpty || unnamed > 0 || isPartial == true }

    package var notes: [NoteReport] {
        let losses = shrunk.map {
            ($0.cause ?? .lost).caveat(path: $0.path.text) + "; see snapshot \($0.snapshot.prefix(12))"
        }
        let further = unsaved.isEmpty ? "" : "more "
        let more =
            "\(Wording.count(unnamed, further + "file or folder", further + "files or folders")) could not be saved in this snapshot"
        var notes = losses.map { NoteReport(isWarning: true, text: $0) }
        notes += unsaved.map { NoteReport(isWarning: true, subject: $0.path.text, text: $0.text) }
        if unnamed > 0 { notes.append(NoteReport(isWarning: true, text: more)) }
        let mistyped = "was named for the backup, but did not exist, and no earlier snapshot has it; check the path"
        return notes + (absent ?? []).map { NoteReport(isWarning: true, subject: $0.text, text: mistyped) }
    }

    /// - Parameter paths: empty for the whole snapshot.
    package init(of snapshot: Snapshot, in paths: [TreePath], _ owner: OwnerService) async throws {
        if !snapshot.notes.shrinkMarks.isEmpty {
            let warnings = try await owner.context.observed(SourceRecord.self, of: snapshot.series)?.warnings ?? []
            shrunk = snapshot.losses(
                among: try await owner.context.catalog.snapshots(), explainedBy: warnings, in: paths)
        }
        guard snapshot.problems > 0 else { return }
        var recorded = try await owner.browser.annex(of: snapshot).problems
        let unrecorded = snapshot.problems - recorded.count
        let missing = recorded.filter { $0.reason == TreeError.noSuchPath.description && $0.concerns(paths) }
        for problem in missing.prefix(Self.namedMax) {
            guard try await !owner.hasSaved(problem.path, before: snapshot) else { continue }
            absent = (absent ?? []) + [RawText(bytes: snapshot.base.appending(problem.path))]
            recorded.removeAll { $0 == problem }
        }
        add(recorded, unrecorded: unrecorded, of: snapshot, in: paths)
    }

    /// Of a snapshot that somebody else has made.
    /// - Parameter others: what the reader knows of its history, oldest first.
    package init(ofForeign snapshot: Snapshot, among others: [Snapshot] = [], _ browser: SnapshotBrowser) async throws {
        if !snapshot.notes.shrinkMarks.isEmpty { shrunk = snapshot.losses(among: others, explainedBy: [], in: []) }
        guard snapshot.problems > 0 else { return }
        let recorded = try await browser.annex(of: snapshot).problems
        add(recorded, unrecorded: snapshot.problems - recorded.count, of: snapshot, in: [])
    }

    private mutating func add(
        _ recorded: [ManifestAnnex.Problem], unrecorded: Int, of snapshot: Snapshot, in paths: [TreePath]
    ) {
        let meant = recorded.filter { $0.concerns(paths) }
        if snapshot.notes.isPartial, !meant.isEmpty { isPartial = true }
        unsaved = meant.prefix(Self.namedMax).map {
            Unsaved(path: RawText(bytes: snapshot.base.appending($0.path)), reason: $0.reason)
        }
        let isWhole = paths.isEmpty || snapshot.roots.allSatisfy { root in paths.contains { $0.contains(root) } }
        unnamed = meant.count - unsaved.count + (isWhole ? max(unrecorded, 0) : 0)
    }

    package mutating func add(_ other: SnapshotCaveats) {
        shrunk += other.shrunk
        unsaved += other.unsaved
        unnamed += other.unnamed
        isPartial = isPartial ?? other.isPartial
        if let more = other.absent { absent = (absent ?? []) + more }
    }
}

extension [SnapshotCaveats] {
    /// The warnings as sentences, each once.
    package var lines: [String] {
        var seen = Set<String>()
        return flatMap(\.notes).map { $0.subject.isEmpty ? $0.text : "\($0.subject): \($0.text)" }
            .filter { seen.insert($0).inserted }
    }
}

extension ManifestAnnex.Problem {
    fileprivate func concerns(_ paths: [TreePath]) -> Bool {
        paths.isEmpty || paths.contains { $0.contains(path) || path.contains($0) }
    }
}

extension OwnerService {
    /// A list from an outdated catalog would pass for all that there is.
    func warnIfOutdated(emit: Emit) async throws {
        guard let problem = try await historyProblem() else { return }
        let text = "newer snapshots may be missing here: \(problem); `quloud status` says what to do"
        emit(.note(NoteReport(isWarning: true, text: text)))
    }

    /// True in doubt. Of a series that backs up a folder above the path, it looks into the first and the last snapshot.
    fileprivate func hasSaved(_ path: TreePath, before snapshot: Snapshot) async throws -> Bool {
        let earlier = try await context.catalog.snapshots().prefix { $0.id != snapshot.id }
        guard earlier.allSatisfy({ $0.base == snapshot.base && !$0.roots.contains(where: path.contains) }) else {
            return true
        }
        for series in earlier.filter({ $0.roots.contains { $0.contains(path) } }).bySeries {
            for other in [series.first, series.last].compactMap(\.self) {
                do { if try await browser.entry(at: path, in: other) != nil { return true } } catch { return true }
            }
        }
        return false
    }
}

extension SnapshotChoice {
    /// Emits what a reader of the chosen paths has to know, and returns it.
    @discardableResult
    package func warn(_ owner: OwnerService, emit: Emit) async throws -> SnapshotCaveats {
        let caveats = try await SnapshotCaveats(of: snapshot, in: paths, owner)
        for note in caveats.notes { emit(.note(note)) }
        if let partial = try await newerPartial(of: owner) {
            let text =
                "partial snapshot \(partial.id.short), from a backup that did not finish, may have files that this one "
                + "lacks; to get them, restore it too"
            emit(.note(NoteReport(isWarning: true, subject: "snapshot \(snapshot.id.short)", text: text)))
        }
        if isLatest, let problem = try await owner.historyProblem() {
            emit(OperationEvent(Note(.restoreOutdated, subject: "snapshot \(snapshot.id.short)", problem)))
        }
        return caveats
    }

    /// nil unless the snapshot is the newest complete one of its series.
    private func newerPartial(of owner: OwnerService) async throws -> Snapshot? {
        let all = try await owner.context.catalog.allSnapshots()
        guard let partial = all.partial.last(where: { $0.series == snapshot.series }) else { return nil }
        return all.complete.last { $0.series == snapshot.series }?.id == snapshot.id ? partial : nil
    }
}
