import QuloudCore
import QuloudOwner

/// Why a snapshot lacks an entry that an older, overlapping one has. An entry counts as deleted only if the snapshot
/// records that its backup would have saved it.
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
        /// The first two entries that the newer snapshot has in the folder.
        var siblings: [SnapshotEntry] = []
        /// False if the folder has the same modification time in both snapshots.
        var hasFolderChanged = true
        /// Its modification time is from before the older snapshot, as that of a mount point without its disk is.
        var isFolderOld = false
        /// It is, or contains, a path of a set that is still configured.
        var isStillBackedUp = false
    }

    /// Of the newer snapshot; nil if its exclusions are neither recorded nor configured.
    let scope: BackupScope?
    /// See `BackupScope.doubt`.
    let doubt: String?

    func verdict(on gap: Gap) -> Verdict {
        let seen = scope?.verdict(on: gap.path, isFolder: gap.isFolder, size: gap.size, siblings: gap.siblings)
        guard gap.hasFolderChanged, seen != .excluded else { return .excluded }
        if let doubt { return .unknown("it \(doubt)") }
        if seen == .unread { return .unknown("its backup could not read it") }
        guard scope?.isRecorded == true else { return .unknown("it does not record what its backup excluded") }
        if gap.siblings.isEmpty, gap.isFolderOld {
            return .unknown("its folder is empty there, and may be a mount point")
        }
        return gap.isStillBackedUp ? .unknown("a backup set still names it") : .deleted
    }
}
