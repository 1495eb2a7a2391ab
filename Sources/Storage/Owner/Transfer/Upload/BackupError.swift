import QuloudCore
import QuloudCrypto

package enum BackupError: Error, Sendable, Equatable {
    /// No holder took some chunk at all: nothing is recorded as a snapshot.
    case unplaced(chunks: Int)
    /// A pattern leaves out what was named.
    case excluded(SystemPath, by: [UInt8])
    /// What was named is this node's own data, or in it.
    case ownData(SystemPath)
    /// Folders have shrunk, and the snapshot has no room for the tags that protect their last whole snapshots.
    case tooManyTags
}

extension BackupError: ExplainedError {
    package var failure: Failure {
        switch self {
        case .unplaced(let chunks):
            Failure(
                .partly, "no holder took \(chunks) of the chunks: the snapshots stay as they were",
                hint:
                    "check that holders run and have room (quloud doctor), then try again: it goes on from here"
            )
        case .excluded(let path, let pattern):
            Failure(
                .usage,
                "the pattern \(PathText.text(pattern)) leaves out \(PathText.text(path)), which is to be backed up",
                hint: "drop one of the two; patterns stand in [owner] excludes and in --exclude")
        case .tooManyTags:
            Failure(
                .failed, "no snapshot was made: a folder has shrunk, and the snapshot has too many tags to record that",
                hint: "mount the disk, or give the backup fewer tags")
        case .ownData(let path):
            Failure(
                .usage, "\(PathText.text(path)) is this node's own data, which it does not back up",
                hint: "what holders keep brings it back: quloud recover")
        }
    }
}
