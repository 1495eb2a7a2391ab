import QuloudCore

/// Finds what is in a restore's target and not in the snapshot, for `restore --delete`.
///
/// A manifest does not record what its backup left out, so everything that may have been is spared.
package struct ExtraEntries: Sendable {
    package struct Counts: Sendable {
        package var extra = 0
        package var spared = 0
    }

    package enum Scope: Sendable {
        case unsaved
        /// What is in a folder that has the name of a saved file.
        case inTheWay
        case both
    }

    package var scope = Scope.unsaved
    private let snapshot: Snapshot
    private let browser: SnapshotBrowser
    private let tree: any SourceTree
    private let target: SystemPath
    private let rules: ExcludeRules
    private let leavesOut: LeftOut
    private let own: OwnData
    private let mounts: Set<SystemPath>
    private let isSelected: @Sendable (TreePath, _ isFolder: Bool) -> Bool

    /// Why the snapshot cannot tell what is extra; nil if it can.
    /// - Parameter known: unreadable entries that the caller takes care of.
    package static func doubt(about snapshot: Snapshot, besidesUnread known: Int = 0) -> String? {
        if snapshot.notes.isPartial { return "is partial" }
        if snapshot.notes.isRewritten { return "was rewritten without some files" }
        if snapshot.problems > known { return "lacks files that its backup could not read" }
        if !snapshot.notes.shrinkMarks.isEmpty { return "was made when much of a folder was missing" }
        if snapshot.notes.pathListMark != nil { return "was made from a list of paths" }
        return snapshot.notes.importMark == nil ? nil : "was imported from another program"
    }

    /// - Parameter task: what a backup of these folders would leave out today.
    package init(
        of snapshot: Snapshot, in browser: SnapshotBrowser, at target: SystemPath, on tree: any SourceTree,
        sparing task: BackupTask,
        isSelected: @escaping @Sendable (TreePath, _ isFolder: Bool) -> Bool
    ) async {
        (self.snapshot, self.browser, self.tree, self.target, self.isSelected) = (
            snapshot, browser, tree, target, isSelected
        )
        (rules, leavesOut) = (ExcludeRules(task.excludes), task.leavesOut)
        own = await OwnData(of: task, in: tree)
        mounts = await tree.mountPoints()
    }

    /// Hands over each extra entry, a folder after its content.
    /// - Parameter paths: empty for the whole snapshot.
    package func run(in paths: [TreePath], _ take: (TreePath, SourceEntry) async throws -> Void) async throws -> Counts
    {
        var counts = Counts()
        for root in snapshot.roots {
            let inner = Set(paths.filter(root.contains))
            let tops =
                paths.isEmpty || paths.contains { $0.contains(root) }
                ? [root] : inner.filter { path in !inner.contains { $0 != path && $0.contains(path) } }.sorted()
            for top in tops {
                guard try await browser.entry(at: top, in: snapshot)?.kind == .directory,
                    let entry = try? await tree.entry(at: target.appending(top)), entry.kind == .directory
                else { continue }
                _ = try await visit(top, entry, in: root, isSaved: true, &counts, take)
            }
        }
        return counts
    }

    /// - Returns: whether nothing stays in the folder.
    private func visit(
        _ folder: TreePath, _ entry: SourceEntry, in root: TreePath, isSaved: Bool, _ counts: inout Counts,
        _ take: (TreePath, SourceEntry) async throws -> Void
    ) async throws -> Bool {
        try Task.checkCancellation()
        let place = target.appending(folder)
        let listed = try await tree.names(in: place)
        if let failure = listed.failure { throw failure }
        let wanted = Set(await leavesOut.kept(listed.names, in: place, of: tree).map(\.bytes))
        let ownNames = await own.names(among: listed.names, in: place, of: tree)
        let saved = isSaved ? try await browser.entries(of: folder, in: snapshot) : []
        let kinds = Dictionary(saved.map { (Array($0.path.name), $0.kind) }, uniquingKeysWith: { $1 })
        // Some file systems show a restored name in other letters.
        let similar = Set(saved.map { NameFolding.caseless($0.path.name) })
        let before = counts.spared
        for case .success(let found) in try await tree.entries(listed.names.map(\.bytes), in: place) {
            guard let path = folder.appending(found.name) else { continue }
            let isFolder = found.kind == .directory
            let isForeign =
                own.contains(found)
                || isFolder && (found.stamp.device != entry.stamp.device || mounts.contains(target.appending(path)))
            if let kind = kinds[found.name] {
                if isFolder, !isForeign, kind == .directory || scope != .unsaved && isSelected(path, false) {
                    _ = try await visit(path, found, in: root, isSaved: kind == .directory, &counts, take)
                }
                continue
            }
            if RestoreLeftover.isAside(found) || scope == .inTheWay && isSaved { continue }
            let isAlias =
                similar.contains(NameFolding.caseless(found.name[...]))
                ? await isAlias(found, of: saved, in: place) : false
            if isAlias { continue }
            if isForeign || !wanted.contains(found.name) || ownNames.contains(found.name)
                || isSpared(found, at: path, in: root, besideSaved: isSaved)
            {
                counts.spared += 1
                continue
            }
            if isFolder, try await !visit(path, found, in: root, isSaved: false, &counts, take) { continue }
            counts.extra += 1
            try await take(path, found)
        }
        return counts.spared == before
    }

    private func isAlias(_ found: SourceEntry, of saved: [SnapshotEntry], in place: SystemPath) async -> Bool {
        for other in saved where NameFolding.caseless(other.path.name) == NameFolding.caseless(found.name[...]) {
            if (try? await tree.entry(at: TreeWalk.join(place, Array(other.path.name))))?.stamp == found.stamp {
                return true
            }
        }
        return false
    }

    private func isSpared(_ entry: SourceEntry, at path: TreePath, in root: TreePath, besideSaved: Bool) -> Bool {
        let isFolder = entry.kind == .directory
        guard isSelected(path, isFolder), leavesOut.takes(entry), !RestoreLeftover.isReserved(entry.name[...]) else {
            return true
        }
        let (original, top) = (snapshot.base.appending(path), snapshot.base.appending(root))
        if rules.verdict(on: original, in: top, isDirectory: isFolder).verdict == .leaveOut { return true }
        // It was here, as it is now, before the backup began, so that backup has left it out.
        let changed = Timestamp(seconds: entry.stamp.changedSeconds).advanced(
            by: .nanoseconds(Int64(entry.stamp.changedNanoseconds)))
        return besideSaved && target == snapshot.base && changed < snapshot.createdAt
    }
}
