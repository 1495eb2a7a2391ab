import QuloudCore

/// The rule for which entries the backup of a snapshot would have saved. Whatever concludes something from an entry's
/// absence in a snapshot asks it first.
package struct BackupScope: Sendable {
    package enum Verdict: Sendable, Equatable {
        /// The backup would have saved it, so it was not there.
        case covered
        case excluded
        /// The backup failed to read it, or its folder.
        case unread
    }

    /// False if the snapshot does not record its exclusions, and they are assumed.
    package let isRecorded: Bool
    private let roots: [TreePath]
    private let base: SystemPath
    private let rules: ExcludeRules
    private let leavesOut: LeftOut
    private let skipped: Set<TreePath>
    private let unread: Set<TreePath>

    /// nil if the snapshot does not record its exclusions.
    package init?(of snapshot: Snapshot, _ annex: ManifestAnnex) {
        guard let saved = annex.exclusions else { return nil }
        isRecorded = true
        (roots, base) = (snapshot.roots, snapshot.base)
        rules = ExcludeRules(saved.patterns.map { ExcludePattern($0) })
        leavesOut = LeftOut(filesAbove: saved.filesAbove, caches: saved.skipsCaches)
        (skipped, unread) = (Set(saved.skipped), Set(annex.problems.map(\.path)))
    }

    /// As if `task` had made the snapshot.
    package init(of snapshot: Snapshot, _ annex: ManifestAnnex, assuming task: BackupTask) {
        isRecorded = false
        (roots, base) = (snapshot.roots, snapshot.base)
        (rules, leavesOut) = (ExcludeRules(task.excludes), task.leavesOut)
        (skipped, unread) = ([], Set(annex.problems.map(\.path)))
    }

    /// - Parameters:
    ///   - path: of an entry that the snapshot lacks. Its folder is in the snapshot, or has been found to be covered.
    ///   - size: of a regular file, and otherwise 0.
    ///   - siblings: some or all of the entries that the snapshot has in that folder; at least two if there are as many.
    package func verdict(on path: TreePath, isFolder: Bool, size: Int64, siblings: [SnapshotEntry]) -> Verdict {
        guard let root = roots.first(where: { $0.contains(path) }) else { return .excluded }
        if unread.contains(path) || unread.contains(path.parent) { return .unread }
        if skipped.contains(path) || skipped.contains(path.parent) { return .excluded }
        if !isFolder, size > leavesOut.filesAbove ?? .max { return .excluded }
        let hasOnlyTag = siblings.count == 1 && siblings[0].path.name.elementsEqual(LeftOut.tag)
        if hasOnlyTag, leavesOut.caches || !isRecorded { return .excluded }
        let match = rules.verdict(on: base.appending(path), in: base.appending(root), isDirectory: isFolder)
        return match.verdict == .leaveOut ? .excluded : .covered
    }

    /// Of the names in a folder of this machine, those that no cache tag excludes.
    func kept(_ names: [DirectoryNames.Name], in folder: SystemPath, of tree: any SourceTree) async -> Set<[UInt8]> {
        Set(await leavesOut.kept(NameList(names), in: folder, of: tree).map(\.bytes))
    }

    /// Why no entry's absence from the snapshot means anything; nil if it can.
    package static func doubt(about snapshot: Snapshot, _ annex: ManifestAnnex) -> String? {
        if snapshot.notes.isPartial { return "is partial" }
        if snapshot.notes.isRewritten { return "was rewritten without some files" }
        if snapshot.problems > annex.problems.count { return "lacks files that its backup could not read" }
        if !snapshot.notes.shrinkMarks.isEmpty { return "was made when much of a folder was missing" }
        if snapshot.notes.pathListMark != nil { return "was made from a list of paths" }
        return snapshot.notes.importMark == nil ? nil : "was imported from another program"
    }
}
