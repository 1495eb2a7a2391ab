import QuloudCore

/// Finds what is in a restore's target and not in the snapshot, for `restore --delete`.
///
/// An entry is extra only if the snapshot's backup would have saved it. What today's backups leave out is spared too,
/// because no snapshot has it.
package struct ExtraEntries: Sendable {
    package struct Counts: Sendable {
        package var extra = 0
        package var spared = 0
        /// Of those spared, the entries that would be extra if the snapshot's exclusions were today's.
        package var doubtful = 0
    }

    package enum Scope: Sendable {
        case unsaved
        /// What is in a folder that has the name of a saved file.
        case inTheWay
        case both
    }

    package var scope = Scope.unsaved
    /// Takes today's exclusions for those of a snapshot that records none.
    package var assumesExclusions = false
    private let snapshot: Snapshot
    private let browser: SnapshotBrowser
    private let tree: any SourceTree
    private let target: SystemPath
    private let recorded: BackupScope?
    private let today: BackupScope
    private let own: OwnData
    private let mounts: Set<SystemPath>
    private let isSelected: @Sendable (TreePath, _ isFolder: Bool) -> Bool

    /// What the snapshot has under the name of a folder in the target.
    private enum Counterpart {
        case folder
        case nothing
        /// A file or link has that name, or the name of a folder above. The backup cannot have left out what is in it.
        case file
    }

    /// - Parameter task: what a backup of these folders would leave out today.
    package init(
        of snapshot: Snapshot, _ annex: ManifestAnnex, in browser: SnapshotBrowser, at target: SystemPath,
        on tree: any SourceTree, sparing task: BackupTask,
        isSelected: @escaping @Sendable (TreePath, _ isFolder: Bool) -> Bool
    ) async {
        (self.snapshot, self.browser, self.tree, self.target, self.isSelected) = (
            snapshot, browser, tree, target, isSelected
        )
        recorded = BackupScope(of: snapshot, annex)
        today = BackupScope(of: snapshot, annex, assuming: task)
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
                _ = try await visit(top, entry, saved: .folder, &counts, take)
            }
        }
        return counts
    }

    /// - Returns: whether nothing stays in the folder.
    private func visit(
        _ folder: TreePath, _ entry: SourceEntry, saved counterpart: Counterpart, _ counts: inout Counts,
        _ take: (TreePath, SourceEntry) async throws -> Void
    ) async throws -> Bool {
        try Task.checkCancellation()
        let place = target.appending(folder)
        let listed = try await tree.names(in: place)
        if let failure = listed.failure { throw failure }
        let ownNames = await own.names(among: listed.names, in: place, of: tree)
        let tag = listed.names.filter { $0.bytes == LeftOut.tag }
        var saved = try await SavedFolder(folder, isSaved: counterpart == .folder, in: snapshot, of: browser)
        let before = counts.spared
        for number in 0..<listed.names.pageCount where !listed.names.isEmpty {
            let page = listed.names.page(number)
            var wanted = await today.kept(page + tag, in: place, of: tree)
            if let recorded { wanted.formIntersection(await recorded.kept(page + tag, in: place, of: tree)) }
            wanted.subtract(ownNames)
            let entries = try await tree.entries(page.map(\.bytes), in: place)
            try await visit(entries, in: (folder, entry, counterpart), &saved, wanted: wanted, &counts, take)
        }
        return counts.spared == before
    }

    /// Some of a folder's entries.
    /// - Parameter wanted: the names that a backup would not leave out.
    private func visit(
        _ entries: [Result<SourceEntry, TreeError>], in parent: (TreePath, SourceEntry, Counterpart),
        _ saved: inout SavedFolder, wanted: Set<[UInt8]>, _ counts: inout Counts,
        _ take: (TreePath, SourceEntry) async throws -> Void
    ) async throws {
        let (folder, entry, counterpart) = parent
        for case .success(let found) in entries {
            guard let path = folder.appending(found.name) else { continue }
            let isFolder = found.kind == .directory
            let isForeign =
                own.contains(found)
                || isFolder && (found.stamp.device != entry.stamp.device || mounts.contains(target.appending(path)))
            if let kind = try await saved.kind(of: found.name) {
                if isFolder, !isForeign, kind == .directory || scope != .unsaved && isSelected(path, false) {
                    _ = try await visit(path, found, saved: kind == .directory ? .folder : .file, &counts, take)
                }
                continue
            }
            if RestoreLeftover.isAside(found) || scope == .inTheWay && counterpart == .folder { continue }
            if await isAlias(found, of: try await saved.names(like: found.name), in: target.appending(folder)) {
                continue
            }
            // A backup saves a database without the files that SQLite keeps beside it.
            var isCompanion = false
            if let name = DatabaseCompanions.database(of: found.name) {
                isCompanion = try await saved.kind(of: name) == .file
            }
            if isForeign || isCompanion || !wanted.contains(found.name)
                || isSpared(found, at: path, among: saved.first, counterpart)
            {
                counts.spared += 1
                continue
            }
            if recorded == nil, !assumesExclusions, counterpart != .file {
                counts.spared += 1
                counts.doubtful += 1
                continue
            }
            let below: Counterpart = counterpart == .file ? .file : .nothing
            if isFolder, try await !visit(path, found, saved: below, &counts, take) { continue }
            counts.extra += 1
            try await take(path, found)
        }
    }

    /// Some file systems show a restored name in other letters.
    private func isAlias(_ found: SourceEntry, of similar: [[UInt8]], in place: SystemPath) async -> Bool {
        for other in similar {
            if (try? await tree.entry(at: TreeWalk.join(place, other)))?.stamp == found.stamp {
                return true
            }
        }
        return false
    }

    private func isSpared(
        _ entry: SourceEntry, at path: TreePath, among saved: [SnapshotEntry], _ counterpart: Counterpart
    ) -> Bool {
        let isFolder = entry.kind == .directory
        guard isSelected(path, isFolder), !RestoreLeftover.isReserved(entry.name[...]) else { return true }
        let size = entry.kind == .file ? entry.stamp.size : 0
        for case let scope? in [recorded, today] {
            if scope.verdict(on: path, isFolder: isFolder, size: size, siblings: saved) != .covered { return true }
        }
        // It was here, as it is now, before the backup began, so that backup has left it out. Deeper down it may have
        // come with a folder that was moved, but only a record can rule out that the folder was excluded.
        let isTelling = counterpart == .folder || counterpart == .nothing && recorded == nil
        let changed = Timestamp(seconds: entry.stamp.changedSeconds).advanced(
            by: .nanoseconds(Int64(entry.stamp.changedNanoseconds)))
        return isTelling && target == snapshot.base && changed < snapshot.createdAt
    }
}
