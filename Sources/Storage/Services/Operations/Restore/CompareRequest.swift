import QuloudCore
import QuloudOwner

/// `quloud diff`: what changed from one snapshot to another. Differences come as events.
package struct CompareRequest: Operation {
    package static let name = "compare"
    package static let fabricNeed = FabricNeed.ifIncomplete

    package var from: String
    package var to: String

    package init(from: String, to: String) {
        self.from = from
        self.to = to
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> CompareReport {
        let owner = try node.owner()
        let choices = [
            try await SnapshotChoice.making(from, of: owner), try await SnapshotChoice.making(to, of: owner),
        ]
        let (old, new) = (choices[0].snapshot, choices[1].snapshot)
        for choice in choices.suffix(old.id == new.id ? 1 : 2) { try await choice.warn(owner, emit: emit) }
        var report = CompareReport(from: SnapshotReport(old), to: SnapshotReport(new))
        var listing = EntryListing(emit)
        var removals = Removals(from: new, scope: BackupScope(of: new, try await owner.browser.annex(of: new)))
        try await ManifestComparison(owner.context, tree: owner.tree).run(from: old, to: new) { found in
            guard let shown = found.after ?? found.before else { return }
            var entry = EntryReport(shown, base: found.after == nil ? old.base : new.base)
            switch found.change {
            case .added: (entry.change, report.added) = (.added, report.added + 1)
            case .removed: (entry.change, report.removed) = (.removed, report.removed + 1)
            case .content: (entry.change, report.changed) = (.content, report.changed + 1)
            case .attributes: (entry.change, report.touched) = (.attributes, report.touched + 1)
            }
            if entry.change == .removed, try await removals.isLeftOut(shown, owner.browser) {
                (entry.isLeftOut, report.leftOut) = (true, (report.leftOut ?? 0) + 1)
            }
            try await listing.add(entry)
        }
        try await listing.flush()
        return report
    }
}

/// Tells the entries that a backup has left out from those that were deleted.
private struct Removals {
    private let snapshot: Snapshot
    private let scope: BackupScope?
    /// Entries come in order, so the outermost one that is missing answers for the rest of its folder.
    private var last: (path: TreePath, isLeftOut: Bool)?
    private var folder: (path: TreePath, entries: [SnapshotEntry])?

    init(from snapshot: Snapshot, scope: BackupScope?) { (self.snapshot, self.scope) = (snapshot, scope) }

    mutating func isLeftOut(_ entry: SnapshotEntry, _ browser: SnapshotBrowser) async throws -> Bool {
        let path = entry.path
        if let last, last.path.contains(path) { return last.isLeftOut }
        guard let scope, snapshot.roots.contains(where: { $0.contains(path) }) else { return false }
        if folder?.path != path.parent {
            folder = (path.parent, try await browser.entries(of: path.parent, in: snapshot, limit: 2))
        }
        let verdict = scope.verdict(
            on: path, isFolder: entry.kind == .directory, size: entry.size, siblings: folder?.entries ?? [])
        last = (path, verdict != .covered)
        return verdict != .covered
    }
}

package struct CompareReport: Codable, Sendable, Equatable {
    package var from: SnapshotReport
    package var to: SnapshotReport
    package var added = 0
    package var removed = 0
    /// Of those removed, the entries that the second backup excluded or could not read; nil if it records none.
    package var leftOut: Int?
    /// Entries whose content changed.
    package var changed = 0
    /// Entries of which only the attributes changed.
    package var touched = 0
}
