import QuloudCore
import QuloudSystem

/// The modification times that folders had before a restore. An undo sets them last, since its own steps change them.
struct FolderTimes {
    private let ground: HelperGround
    private var times: [TreePath: (seconds: Int64, nanoseconds: UInt32)] = [:]

    /// To be made before the undo begins. Leaves out folders in which somebody has changed entries since the restore.
    init(_ journal: FileDescriptor, of restore: UndoableRestore, on ground: HelperGround) throws(TreeError) {
        self.ground = ground
        var found = times
        try RestoreJournal.readBackwards(journal) { step in
            switch step {
            case .enteredFolder(let text, let seconds, let nanoseconds):
                if let path = try? text.absolutePath() { found[path] = (seconds, nanoseconds) }
            // `--delete` may first enter a folder when that already has the snapshot's time.
            case .changedFolder(let text, let old):
                guard let path = try? text.absolutePath(), found[path] != nil else { return }
                found[path] = (old.value.modifiedSeconds, old.value.modifiedNanoseconds)
            default: break
            }
        }
        // Nothing says when an interrupted restore ended.
        let end = restore.written == nil ? Int64.max : restore.keptUntil - UndoableRestore.keptDays * 86_400_000
        times = found.filter { path, _ in
            guard let now = try? ground.folder.directory(path).status() else { return true }
            return (now.modifiedSeconds, Int64(now.modifiedNanoseconds / 1_000_000)) <= (end / 1000, end % 1000)
        }
    }

    /// A folder that is gone, or whose time only its owner may set, is no reason to fail an undo.
    func bringBack() {
        for (path, time) in times where ground.fence.map({ $0.depth(of: path) != nil }) ?? true {
            try? ground.folder.directory(path).setModified(seconds: time.seconds, nanoseconds: time.nanoseconds)
        }
    }
}
