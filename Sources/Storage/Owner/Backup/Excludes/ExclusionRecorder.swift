import QuloudCore

/// Collects what one backup leaves out, for its manifest.
struct ExclusionRecorder: Sendable {
    private var record: SavedExclusions?
    private var largeFiles: [TreePath] = []

    private static let largeFilesMax = 1000

    init(patterns: [ExcludePattern], _ leavesOut: LeftOut) {
        record = SavedExclusions(
            patterns: patterns.map(\.saved), filesAbove: leavesOut.filesAbove, skipsCaches: leavesOut.caches)
    }

    /// A record that lacks one such entry would make it look deleted, so there is none then.
    mutating func skip(_ system: SystemPath) {
        guard let path = TreePath(Array(system.dropFirst())) else { return }
        if record?.add(skipped: path) == false { record = nil }
    }

    /// The size limit explains these. Their names matter only if they shrink, so they get the space that is left.
    mutating func skip(large system: SystemPath) {
        guard largeFiles.count < Self.largeFilesMax, let path = TreePath(Array(system.dropFirst())) else { return }
        largeFiles.append(path)
    }

    /// nil if it is too large.
    var saved: SavedExclusions? {
        var saved = record
        for path in largeFiles { saved?.add(skipped: path) }
        return saved
    }
}

extension BackupTask {
    /// Another program has chosen what an import or a stream contains.
    var recordsExclusions: Bool { importedFrom == nil && isRereadable }
}

extension ExcludePattern {
    var saved: SavedExclusions.Pattern { .init(source, ignoresCase: ignoresCase, linkedFolder: linkedFolder) }

    init(_ saved: SavedExclusions.Pattern) {
        let pattern = ExcludePattern(saved.source, ignoresCase: saved.ignoresCase)
        self = saved.linkedFolder.map(pattern.leading) ?? pattern
    }
}
