import QuloudCore
import QuloudOwner

/// Why a snapshot lacks an entry that an older, overlapping one has. A manifest does not record what its backup
/// excluded, so an entry counts as deleted only if nothing else explains its absence.
struct AbsenceRule: Sendable {
    enum Verdict: Sendable, Equatable {
        case deleted
        /// The newer backup did not look at it.
        case excluded
        /// The text continues "the newer snapshot lacks it, but".
        case unknown(String)
    }

    /// The outermost entry of a path that the newer snapshot lacks, and the folder that would contain it.
    struct Gap: Sendable {
        var path: TreePath
        var isFolder = false
        var size: Int64 = 0
        /// False if the folder has the same modification time in both snapshots.
        var hasFolderChanged = true
        var isFolderEmpty = false
        /// Its modification time is from before the older snapshot, as that of a mount point without its disk is.
        var isFolderOld = false
        var hasCacheTag = false
        /// It is, or contains, a path of a set that is still configured.
        var isStillBackedUp = false
        /// It is on this machine now, so an exclusion that has been lifted since may explain the gap.
        var isPresent = false
    }

    /// What the newer backup leaves out, according to today's configuration.
    struct Exclusions: Sendable {
        var rules = ExcludeRules([])
        var filesAbove: Int64?
        var mayStopAtMounts = true
    }

    let newer: Snapshot
    /// The entries that its backup could not read, as far as it names them.
    let unread: [TreePath]
    /// nil if they are not known.
    let exclusions: Exclusions?

    func verdict(on gap: Gap) -> Verdict {
        guard gap.hasFolderChanged, !gap.hasCacheTag, !isExcluded(gap) else { return .excluded }
        if let doubt = ExtraEntries.doubt(about: newer, besidesUnread: unread.count) { return .unknown("it \(doubt)") }
        if unread.contains(where: { $0.contains(gap.path) }) { return .unknown("its backup could not read it") }
        guard let exclusions else { return .unknown("it does not record what its backup excluded") }
        if gap.isFolderEmpty, exclusions.mayStopAtMounts || gap.isFolderOld {
            return .unknown("its folder is empty there, and may be a mount point")
        }
        if gap.isPresent { return .unknown("it is on this machine now") }
        return gap.isStillBackedUp ? .unknown("a backup set still names it") : .deleted
    }

    private func isExcluded(_ gap: Gap) -> Bool {
        guard let exclusions, let root = newer.roots.first(where: { $0.contains(gap.path) }) else { return false }
        if !gap.isFolder, gap.size > exclusions.filesAbove ?? .max { return true }
        return exclusions.rules.leavesOut(
            newer.base.appending(gap.path), in: newer.base.appending(root), isDirectory: gap.isFolder)
    }
}
