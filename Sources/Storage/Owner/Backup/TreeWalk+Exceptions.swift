import QuloudCore

extension TreeWalk {
    /// What a walk leaves out.
    struct Exceptions: Sendable {
        var rules = ExcludeRules([])
        var leavesOut = LeftOut()
        /// Directories that are this node's own, by whatever path they are reached.
        var own = OwnData()
        /// Files are read whatever is remembered of them.
        var forcesReading = false
        /// Databases are taken from a copy of one moment.
        var copiesDatabases = true
        /// The files are this machine's, and are remembered for the next backup.
        var usesCache = true
        /// Files in which a drill found other content than was saved.
        var suspects: Set<SystemPath> = []
        /// Size and modification time alone tell whether a file has changed.
        var ignoresInodes = false
        var places: [SourcePlace] = []
        /// Files that programs write. If one fails, the snapshot keeps the last good version.
        var streams: Set<SystemPath> = []
        /// Mount points whose content the place that is read instead may lack.
        var omittedMounts: Set<SystemPath> = []

        func isUnchanged(_ entry: SourceEntry, in folder: SystemPath, _ cached: CachedFile?, on volumes: VolumeTable)
            -> Bool
        {
            guard let cached, !forcesReading else { return false }
            guard suspects.isEmpty || !suspects.contains(TreeWalk.join(folder, entry.name)) else { return false }
            guard ignoresInodes else { return volumes[entry.stamp].isUnchanged(entry.stamp, since: cached.stamp) }
            return entry.stamp.size > 0 && entry.stamp.looksLike(cached.stamp)
        }
    }
}
