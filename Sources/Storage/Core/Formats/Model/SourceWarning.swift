/// A fact about the backed-up files that their owner should look at.
package struct SourceWarning: Hashable, Sendable {
    package enum Cause: String, Codable, Sendable, CaseIterable {
        /// Most files are gone.
        case lost
        /// Most files have other content.
        case replaced
        /// A former mount point is no longer one, and its files are gone.
        case unmounted
        /// A folder that had files cannot be listed.
        case unreadable
        /// A dump or a database has lost most of its content.
        case dumpFailed = "dump_failed"
        /// A file has other content, although its size and times are unchanged.
        case damaged
        /// A named path gave no file.
        case empty
        /// A named path is a block device.
        case device
        /// A snapshot of a file system has an empty folder in place of a nested subvolume or a mount.
        case subvolume
        /// `one_file_system` left out a mount.
        case mountSkipped = "mount_skipped"
        /// The folder of a database server was read while the server ran.
        case liveServer = "live_server"
    }

    package var cause: Cause
    package let path: TreePath
    /// Counts, a server's name or a command's output; may be empty.
    package var detail: String
    /// The last snapshot that is free of the problem, if it is a loss.
    package var baseline: SnapshotID?

    package init(_ cause: Cause, at path: TreePath, detail: String = "", baseline: SnapshotID? = nil) {
        (self.cause, self.path, self.detail, self.baseline) = (cause, path, detail, baseline)
    }
}

extension SourceWarning.Cause {
    /// False for what the walk reports by itself: an unreadable folder as a problem, and a skipped mount as a note.
    package var isProblemOfBackup: Bool { self != .mountSkipped && self != .unreadable }

    /// What a reader of the marked snapshot is told. `path` may be a folder above the one concerned.
    package func caveat(path: String) -> String {
        switch self {
        case .replaced: "most files in \(path) had just been replaced when this snapshot was made"
        case .dumpFailed: "a dump or database at \(path) had lost most of its content when this snapshot was made"
        case .damaged: "content at \(path) had changed under unchanged times when this snapshot was made"
        case .unmounted: "a disk at or below \(path) was not mounted when this snapshot was made"
        default: "\(path) was empty or much smaller when this snapshot was made"
        }
    }

    /// One sentence about `path`, the same in a backup's warning and in status.
    package func text(path: String, detail: String) -> String {
        let aside = detail.isEmpty ? "" : " (\(detail))"
        switch self {
        case .lost: return "most or all of \(path) is missing from the last backup\(aside)"
        case .replaced: return "most files in \(path) were replaced at once\(aside)"
        case .unmounted: return "\(path) is no longer a mount point, and its files are missing\(aside)"
        case .unreadable: return "\(path) cannot be listed, so its files are missing from the last backup\(aside)"
        case .dumpFailed: return "\(path) is a dump or database that has lost most of its content\(aside)"
        case .damaged: return "\(path) may be damaged: its content has changed, but not its size or times"
        case .empty: return "\(path) was named for backup, but gave no files"
        case .device: return "\(path) is a block device, whose content is not backed up"
        case .subvolume: return "\(path) is not backed up: a snapshot omits nested subvolumes and mounts\(aside)"
        case .mountSkipped: return "\(path) is not backed up: it is another file system, and one_file_system is set"
        case .liveServer: return "\(path) was read while its \(detail) server ran, so the copy may not be consistent"
        }
    }
}
