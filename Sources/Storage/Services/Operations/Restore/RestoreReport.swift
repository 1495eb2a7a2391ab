import QuloudCore

package struct RestoreReport: Codable, Sendable, Equatable {
    package var snapshot: String
    package var takenAt: Int64
    /// The number of newer snapshots, which do not contain the requested paths.
    package var newer: Int
    package var target: RawText
    /// Regular files, counted as in a backup.
    package var files: Int
    /// Files that were already in place.
    package var unchanged: Int
    package var bytes: Int64
    /// Entries that were not restored.
    package var problems: Int
    /// Of those, the entries that exist with other content and were left as they are; nil if there are none.
    package var kept: Int?
    /// Entries that were restored, but differ from the backup in some respect, such as their owner.
    package var incomplete: Int
    /// Entries that the backup could not read, or not consistently.
    package var missed: Int
    package var seconds: Double
    /// Backup sets that were restored completely.
    package var wholeSets: [String]?
    /// For "latest": the other sets and folders, which that snapshot does not contain.
    package var leftOut: [String]?
    /// With `--all`: each snapshot that was restored. The counts above are their totals.
    package var parts: [Part]?
    /// Folders that were empty or much smaller than before when the snapshot was made.
    package var shrunk: [Recoverability.ShrunkFolder]?
    /// What the snapshot lacks of the restored paths; nil if it is complete.
    package var caveats: SnapshotCaveats?
    /// Files and links that were replaced by a saved folder of the same name; nil if there are none.
    package var displaced: Int?
    /// The first of those.
    package var displacedPaths: [RawText]?
    /// With `--delete`: entries that were moved aside because the snapshot does not have them.
    package var deleted: Int?
    /// With `--delete`: such entries that stay, because the backup may have left them out.
    package var spared: Int?
    /// Set if `quloud restores undo` can take the restore back.
    package var undoable: UndoableRestore?
    /// Restores what the restore helper has refused.
    package var rootCommand: String?

    package init(
        snapshot: String, takenAt: Int64, newer: Int, target: RawText, files: Int, unchanged: Int, bytes: Int64,
        problems: Int, incomplete: Int, missed: Int, seconds: Double, wholeSets: [String]? = nil,
        shrunk: [Recoverability.ShrunkFolder]? = nil
    ) {
        (self.snapshot, self.takenAt, self.newer, self.target) = (snapshot, takenAt, newer, target)
        (self.files, self.unchanged, self.bytes, self.problems) = (files, unchanged, bytes, problems)
        (self.incomplete, self.missed, self.seconds) = (incomplete, missed, seconds)
        (self.wholeSets, self.shrunk) = (wholeSets, shrunk)
    }

    package struct Part: Codable, Sendable, Equatable {
        /// The backup set, or the folders of a backup without one.
        package var name: String
        package var snapshot: String
        package var takenAt: Int64
        package var files: Int
        package var bytes: Int64
        package var problems: Int
        /// Files and folders that were left out, because a newer snapshot shows that they were deleted or moved.
        package var outdated: Int?
    }
}

extension RestoreReport {
    mutating func add(_ one: RestoreReport, called name: String, outdated: Int = 0) {
        (files, unchanged, bytes) = (files + one.files, unchanged + one.unchanged, bytes + one.bytes)
        (problems, incomplete, missed) = (problems + one.problems, incomplete + one.incomplete, missed + one.missed)
        seconds += one.seconds
        if let more = one.kept { kept = (kept ?? 0) + more }
        if let more = one.displaced { displaced = (displaced ?? 0) + more }
        if let more = one.displacedPaths { displacedPaths = (displacedPaths ?? []) + more }
        wholeSets = (wholeSets ?? []) + (one.wholeSets ?? [])
        if let more = one.shrunk { shrunk = (shrunk ?? []) + more }
        if var more = one.caveats {
            more.add(caveats ?? SnapshotCaveats())
            caveats = more
        }
        let part = Part(
            name: name, snapshot: one.snapshot, takenAt: one.takenAt, files: one.files, bytes: one.bytes,
            problems: one.problems, outdated: outdated > 0 ? outdated : nil)
        parts = (parts ?? []) + [part]
    }
}
