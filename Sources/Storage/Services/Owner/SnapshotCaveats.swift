import QuloudCore
import QuloudOwner

/// Why a snapshot, or the part of it that was asked for, is not the whole truth. Every command that reads one says so.
package struct SnapshotCaveats: Codable, Sendable, Equatable {
    package struct Unsaved: Codable, Sendable, Equatable {
        package var path: RawText
        package var reason: String
    }

    package var shrunk: [Recoverability.ShrunkFolder] = []
    /// Entries that the backup could not read, or not consistently.
    package var unsaved: [Unsaved] = []
    /// Further such entries, whose paths the snapshot does not record.
    package var unnamed = 0

    private static let namedMax = 100

    /// Set for a partial snapshot that lacks some of what was asked for.
    package var isPartial: Bool?

    package init() {}

    package var isEmpty: Bool { self == SnapshotCaveats() }

    package var notes: [NoteReport] {
        let losses = shrunk.map {
            ($0.cause ?? .lost).caveat(path: $0.path.text) + "; see snapshot \($0.snapshot.prefix(12))"
        }
        let further = unsaved.isEmpty ? "" : "more "
        let more =
            "\(Wording.count(unnamed, further + "file or folder", further + "files or folders")) could not be saved in this snapshot"
        return losses.map { NoteReport(isWarning: true, text: $0) }
            + unsaved.map {
                NoteReport(
                    isWarning: true, subject: $0.path.text, text: "not saved correctly in this snapshot: \($0.reason)")
            }
            + (unnamed > 0 ? [NoteReport(isWarning: true, text: more)] : [])
    }

    /// - Parameter paths: empty for the whole snapshot.
    package init(of snapshot: Snapshot, in paths: [TreePath], _ owner: OwnerService) async throws {
        if !snapshot.notes.shrinkMarks.isEmpty {
            let warnings = try await owner.context.observed(SourceRecord.self, of: snapshot.series)?.warnings ?? []
            shrunk = snapshot.losses(
                among: try await owner.context.catalog.snapshots(), explainedBy: warnings, in: paths)
        }
        guard snapshot.problems > 0 else { return }
        let recorded = try await owner.browser.annex(of: snapshot).problems
        let meant = recorded.filter { problem in
            paths.isEmpty || paths.contains { $0.contains(problem.path) || problem.path.contains($0) }
        }
        if snapshot.notes.isPartial, !meant.isEmpty { isPartial = true }
        unsaved = meant.prefix(Self.namedMax).map {
            Unsaved(path: RawText(bytes: snapshot.base.appending($0.path)), reason: $0.reason)
        }
        let isWhole = paths.isEmpty || snapshot.roots.allSatisfy { root in paths.contains { $0.contains(root) } }
        unnamed = meant.count - unsaved.count + (isWhole ? max(snapshot.problems - recorded.count, 0) : 0)
    }

    mutating func add(_ other: SnapshotCaveats) {
        shrunk += other.shrunk
        unsaved += other.unsaved
        unnamed += other.unnamed
        isPartial = isPartial ?? other.isPartial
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
        if isLatest, let problem = owner.history.problem {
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
