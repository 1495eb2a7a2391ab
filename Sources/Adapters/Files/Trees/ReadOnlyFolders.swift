import Glibc
import QuloudCore
import QuloudSystem
import Synchronization

/// The user's own read-only folders that a restore has found, such as those that an earlier run has finished.
///
/// Such a folder is writable for its owner only from the first entry that is made in it until it is finished.
final class ReadOnlyFolders: Sendable {
    private struct Folder {
        let permissions: UInt16
        /// Set while it is writable.
        var opened: FileDescriptor?
    }

    private let folders = Mutex<[TreePath: Folder]>([:])

    /// A restore that fails or is cancelled does not finish its folders.
    deinit {
        for folder in folders.withLock({ Array($0.values) }) { try? folder.opened?.setPermissions(folder.permissions) }
    }

    func note(_ status: FileStatus, at path: TreePath) {
        guard status.permissions & 0o200 == 0, status.user == geteuid() else { return }
        guard !ProcessUser.isRoot, !ProcessUser.hasRightsOfRoot else { return }
        // A change of mode would drop the setgid bit of another group's folder for good.
        guard status.permissions & 0o2000 == 0 || status.group == getegid() else { return }
        folders.withLock { if $0[path] == nil { $0[path] = Folder(permissions: status.permissions) } }
    }

    /// Lets `path` be made in its folder. If that fails, making it says why.
    func admit(_ path: TreePath, in root: RestoreFolder) {
        folders.withLock { folders in
            guard !folders.isEmpty, path != .base, let folder = folders[path.parent], folder.opened == nil,
                let directory = try? root.directory(path.parent),
                (try? directory.setPermissions(folder.permissions | 0o200)) != nil
            else { return }
            folders[path.parent]?.opened = directory
        }
    }

    func close(_ path: TreePath) throws(Errno) {
        guard let folder = folders.withLock({ $0.removeValue(forKey: path) }) else { return }
        try folder.opened?.setPermissions(folder.permissions)
    }
}
