package struct RecoverReport: Codable, Sendable, Equatable {
    package var headSequence: Int
    package var snapshots: Int
    package var chunks: Int
    package var missingChunks: Int
    package var replicas: Int
    package var seconds: Double
    /// Snapshots whose file lists no online holder has. Their chunks are not audited or renewed yet.
    package var unlearntSnapshots: Int
    /// No holder has the snapshot list any more.
    package var listLost: Bool
    /// The result of the `--first` restore.
    package var first: RestoreReport?
    /// Why the `--first` restore failed.
    package var firstProblem: String?
    /// When the first lease expires, unless the node renews it.
    package var keptUntil: Int64?
    /// When the newest recovered snapshot was made. A holder that did not answer may know a later one.
    package var newestSnapshotAt: Int64?
    /// The recovered settings; nil if none were found, or the configuration already has them.
    package var settings: RestoredSettings?
    /// Holders that were connected, but did not say what they store.
    package var unanswered: [String]?
    /// Own stores with a newer catalog head than the recovered one, whose file is damaged.
    package var damagedStores: [String]?
    /// Members that were not connected, or that store nothing for others.
    package var offline: [String]?
    /// The lost machine's network, unless this machine has joined one.
    package var network: FormerNetwork?
    /// The lost machine's disks, buckets and members that have not answered. Backups are on hold until they do.
    package var awaited: [AwaitedSource]?
    /// Replicas on holders that the lost machine's settings asked for, and that were not found; nil if there are none.
    package var missingReplicas: Int?
    /// A source has shown that the recovery phrase was replaced, so later backups need the new one; nil otherwise.
    package var isPhraseReplaced: Bool?
}

/// What a recovery did with the settings of the lost machine.
package struct RestoredSettings: Codable, Sendable, Equatable {
    /// The configuration file.
    package var file: String
    package var sets: [String] = []
    package var notifications: [String] = []
    /// Other keys that were written, each with its value.
    package var keys: [String] = []
    /// Shell commands of the sets and notifications.
    package var commands: [String] = []
    /// Files that the settings refer to and that do not exist on this machine.
    package var missingFiles: [String] = []
    /// Tokens, keys, passwords and exclude files that this machine lacked; nil if there were none.
    package var files: ReturnedFiles?
    /// Why some saved keys were left out, such as those of a later version; nil if none were.
    package var skipped: [String]?
    /// Own stores that were written to the configuration; nil if there are none.
    package var stores: [String]?
    /// Sets whose scheduled backups are on hold until the sets are restored.
    package var heldSets: [String] = []
    /// Keys for which this machine's own values were kept.
    package var kept: [String] = []
    /// A file with all recovered settings, if some were not written to the configuration.
    package var copy: String?
    /// Why no settings were written.
    package var problem: String?

    package init(file: String) { self.file = file }
}
