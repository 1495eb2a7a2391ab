/// What the services tell whoever watches: progress for people, events for the log. Never a secret.
package enum Activity: Sendable {
    case backup(BackupProgress)
    case restore(RestoreProgress)
    case audit(AuditProgress)
    case heal(HealProgress)
    /// Something a person should know about a path, a node or a chunk; the work goes on.
    case note(Note)
}

package struct Note: Sendable, Equatable {
    package let event: NodeEvent
    /// A path, node or chunk, as text; empty when the note is about the whole.
    package let subject: String
    package let text: String
    package init(_ event: NodeEvent, subject: String = "", _ text: String) {
        self.event = event
        self.subject = subject
        self.text = text
    }

    package var isWarning: Bool { event.severity >= .warning }
}

package struct BackupProgress: Sendable, Equatable {
    package var files = 0
    package var directories = 0
    package var unchangedFiles = 0
    /// The lengths of the files seen, read or known to be unchanged, with their holes.
    package var bytes: Int64 = 0
    /// Of those, the holes of the files that were read. They count as secured.
    package var holeBytes: Int64 = 0
    package var readBytes: Int64 = 0
    /// Of those, the bytes of bundled files that are new or have other content.
    package var changedSmallBytes: Int64 = 0
    /// Unchanged files that went from a mostly dead bundle into a new one. They do not count as read.
    package var movedFiles = 0
    package var movedBytes: Int64 = 0
    /// Bytes of content on as many nodes as are wanted, or as can be had: of the bytes above, those that are done with.
    package var securedBytes: Int64 = 0
    /// An estimate of the content that has been sent and is not secured yet.
    package var sendingBytes: Int64 = 0
    /// Bytes of the files that were counted ahead, as far as they are known.
    package var countedBytes: Int64 = 0
    /// Of those, the holes of sparse files, which are not uploaded.
    package var countedHoleBytes: Int64 = 0
    /// All files are counted.
    package var isCounted = false
    package var newChunks = 0
    package var newSealedBytes: Int64 = 0
    package var knownChunks = 0
    /// Replicas confirmed by receipts in this run, and how many are wanted for the chunks published so far.
    package var replicasConfirmed = 0
    package var replicasWanted = 0
    package var problems = 0
    /// Files and folders that patterns left out.
    package var excluded = 0
    package init() {}

    /// Bytes that there are to be secured: at least so many while not all is counted. Files may grow after that.
    package var totalBytes: Int64 { max(countedBytes, bytes) }
}

package struct RestoreProgress: Sendable, Equatable {
    /// Regular files, as a backup counts them: without further names, links and special files.
    package var files = 0
    /// Files that were there already.
    package var unchangedFiles = 0
    package var bytes: Int64 = 0
    /// An estimate of the content that has arrived and is not written yet.
    package var arrivingBytes: Int64 = 0
    package var totalFiles = 0
    package var totalBytes: Int64 = 0
    /// Nothing comes to the totals any more.
    package var isCounted = false
    /// What was not restored.
    package var problems = 0
    /// Of those, the entries that exist with other content, and were not to be overwritten.
    package var kept = 0
    /// What is there, though not in all as it was saved.
    package var incomplete = 0
    /// The first entries that were not restored. A folder stands for its content.
    package var failures: [FailedEntry] = []
    /// Files and links that had the name of a saved folder, and made way for it.
    package var displaced = 0
    /// The paths of the first of those.
    package var displacedPaths: [[UInt8]] = []
    /// Some entry was not restored for want of permission.
    package var wasDenied = false

    package struct FailedEntry: Sendable, Equatable {
        package let path: [UInt8]
        package let reason: String

        package init(path: [UInt8], reason: String) { (self.path, self.reason) = (path, reason) }
    }

    package static let failuresMax = 6

    package init() {}
}

package struct AuditProgress: Sendable, Equatable {
    package var challenged = 0
    package var answered = 0
    package var total = 0
    package var bytes: Int64 = 0
    package init() {}
}

package struct HealProgress: Sendable, Equatable {
    package var chunks = 0
    package var healed = 0
    package var replicasPlaced = 0
    /// What the node has sent and received meanwhile.
    package var transferredBytes: Int64 = 0
    package init() {}
}

package typealias Observer = @Sendable (Activity) -> Void
