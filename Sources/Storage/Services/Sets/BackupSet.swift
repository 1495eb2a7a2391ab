import QuloudCore
import QuloudOwner

/// What the configuration has backed up together, under a name.
package struct BackupSet: Sendable, Equatable {
    package let name: String
    /// Snapshots that still have one of these names are its own.
    package var formerNames: [String] = []
    /// Absolute.
    package var paths: [String]
    /// `nil`: only when somebody asks.
    package var schedule: Schedule?
    /// Its schedule rests until it is resumed.
    package var isSuspended = false
    /// Where its file content goes.
    package var reach = Reach.everywhere
    /// Patterns besides those of the configuration.
    package var excludes: [String] = []
    /// A file with more of them, one in each line; empty for none.
    package var excludeFile = ""
    /// Of this set's own patterns.
    package var excludesIgnoreCase = false
    /// Where each of the paths is read; empty for the paths themselves.
    package var locations: [String] = []
    package var takesBtrfsSnapshot = false
    package var ignoresInodes = false
    package var dumps: [DumpSource] = []
    package var leavesOut = LeftOut()
    package var oneFileSystem = false
    /// SQLite databases are taken as they are at one moment.
    package var copiesDatabases = true
    package var tags: [String] = []
    package var vault = KeyRing.usual
    /// `nil`: as every backup.
    package var quorum: Int?
    /// `nil`: as every backup; `.some(nil)` for copies.
    package var pieces: PieceCounts??
    /// Run by a shell before and after each backup; empty for none.
    package var before = ""
    package var after = ""
    /// How long each of them may take.
    package var commandTimeout: Duration = .seconds(3600)
    /// How fast it may send, besides what the node may.
    package var up = RateRule()
    package var keep = KeepRule()

    package init(name: String, paths: [String]) {
        self.name = name
        self.paths = paths
    }
}

extension BackupSet {
    func owns(_ snapshot: Snapshot) -> Bool { snapshot.notes.set == name || formerNames.contains(snapshot.notes.set) }

    /// The usual settings, with how and on how many nodes its chunks are to lie.
    func placing(_ usual: OwnerSettings) -> OwnerSettings {
        var settings = usual
        settings.reach = reach
        if let quorum, quorum > usual.quorum { (settings.usualQuorum, settings.quorum) = (usual.quorum, quorum) }
        if let pieces { settings.pieces = pieces }
        return settings
    }
}

extension OwnerSettings {
    /// With enough copies of the history for the recovery of any of the sets.
    func covering(_ sets: [BackupSet]) -> OwnerSettings {
        var settings = self
        settings.strongestCopies = sets.map { $0.placing(self).copies }.max() ?? 0
        return settings
    }
}
