import Glibc
import QuloudCore
import QuloudSystem

/// The machine's folders as the helper reaches them: from `/`, name by name, through no link, and only where the fence allows.
final class HelperGround {
    let folder: RestoreFolder
    let fence: RestoreFence?
    let state: HelperState
    /// Without a fence: see `UndoablePlan.tops`.
    var tops: [TreePath] = []
    /// Of the restore that is running.
    weak var journal: RestoreJournal?
    private(set) var hasRefused = false
    /// Root's folders that count as this restore's: new disks, and new folders on a file system without owners.
    private var adopted: Set<FileIdentity> = []
    /// Neighbours are in the same folder.
    private var lastOfRoot: (identity: FileIdentity, folder: RootFolder)?

    init(fence: RestoreFence?, state: HelperState) throws(TreeError) {
        (self.fence, self.state) = (fence, state)
        folder = try TreeError.catching { () throws(Errno) in try RestoreFolder([], overwrite: false, keepsOpen: false)
        }
    }

    func refusal(_ reason: String) -> TreeError {
        hasRefused = true
        return TreeError(.denied, "only root can restore this: it \(reason)")
    }

    func note(refusing what: String) -> String {
        hasRefused = true
        return "only root can restore \(what)"
    }

    /// The only way to a place where an entry is added, replaced or removed.
    func place(_ path: TreePath, isFolder: Bool = false) throws(TreeError) -> (directory: FileDescriptor, name: [UInt8])
    {
        let (directory, name) = try reach(path)
        try enter(directory, at: path.parent)
        guard fence != nil, try isOfRoot(directory), RestoreFence.isOnlyForRoot(try attributes(of: directory)) else {
            return (directory, name)
        }
        let parent = try rootFolder(directory, at: path.parent)
        if let reason = parent.refusal(isFolder: isFolder) { throw refusal(reason) }
        return (directory, name)
    }

    private func enter(_ directory: FileDescriptor, at path: TreePath) throws(TreeError) {
        try TreeError.catching { () throws(Errno) in try journal?.enter(directory, at: path) }
    }

    /// The way to an entry that keeps its name.
    func reach(_ path: TreePath) throws(TreeError) -> (directory: FileDescriptor, name: [UInt8]) {
        if let reason = fence?.refusal(of: path) { throw refusal(reason) }
        return try folder.place(path)
    }

    func isOfRoot(_ directory: FileDescriptor) throws(TreeError) -> Bool {
        let status = try TreeError.catching { () throws(Errno) in try directory.status() }
        return status.user == 0 && !adopted.contains(status.stamp.identity)
    }

    private func rootFolder(_ directory: FileDescriptor, at path: TreePath) throws(TreeError) -> RootFolder {
        let identity = try TreeError.catching { () throws(Errno) in try directory.status().stamp.identity }
        if let lastOfRoot, lastOfRoot.identity == identity { return lastOfRoot.folder }
        let names = try TreeError.catching { () throws(Errno) in try directory.names() }
        let hasFiles = names.contains { name in
            (try? directory.status(of: name)).map { $0.user == 0 && $0.kind != .directory } == true
        }
        let absolute = SystemPath().appending(path)
        let found = RootFolder(
            names: names, hasFilesOfRoot: hasFiles,
            isMountPoint: MountTable.mount(holding: absolute)?.folder == absolute,
            isAllowed: fence?.depth(of: path) == path.names.count)
        if found == .blank { adopted.insert(identity) }
        lastOfRoot = (identity, found)
        return found
    }

    /// nil if nothing has that name.
    func status(of name: [UInt8], in directory: FileDescriptor) throws(TreeError) -> FileStatus? {
        do throws(Errno) { return try directory.status(of: name) } catch {
            guard error.code == ENOENT else { throw TreeError(error) }
            return nil
        }
    }

    func attributes(of directory: FileDescriptor) throws(TreeError) -> EntryAttributes {
        try TreeError.catching { () throws(Errno) in
            try SourceEntries.entry([UInt8(ascii: ".")], in: directory).attributes
        }
    }

    /// The highest allowed folder at or above `directory` from which a rename can reach it.
    func top(above directory: TreePath) throws(TreeError) -> TreePath {
        let floor =
            fence.map { $0.depth(of: directory) } ?? tops.filter { $0.contains(directory) }.map(\.names.count).min()
        let mount = MountTable.mount(holding: SystemPath().appending(directory))?.folder ?? []
        let depth = max(floor ?? directory.names.count, mount.split(separator: UInt8(ascii: "/")).count)
        let device = try status(of: [UInt8(ascii: ".")], in: folder.directory(directory))?.device
        var top = directory
        while top.names.count > depth,
            try status(of: [UInt8(ascii: ".")], in: folder.directory(top.parent))?.device == device
        {
            top = top.parent
        }
        return top
    }

    /// The private folder in `top`, made if need be.
    func aside(in top: TreePath) throws(TreeError) -> (folder: FileDescriptor, path: SystemPath) {
        let parent = try folder.directory(top)
        try enter(parent, at: top)
        let aside = try TreeError.catching { () throws(Errno) in
            try state.privateFolder(state.asideName, in: parent, creating: true)
        }
        return (aside, SystemPath().appending(top) + [UInt8(ascii: "/")] + state.asideName)
    }

    /// An empty folder for the caller.
    func makeFolder(_ path: TreePath) throws(TreeError) {
        let (directory, name) = try place(path, isFolder: true)
        try TreeError.catching { () throws(Errno) in
            try makeFolder(name, in: directory) { (made) throws(Errno) in
                if let fence { try made.setOwner(user: fence.caller, group: fence.callerGroups.first) }
            }
            try directory.openForReading([UInt8(ascii: ".")], O_DIRECTORY).sync()
        }
    }

    /// The folder gets its name last. A kill would otherwise leave it to root, whose entries the helper never touches.
    func makeFolder(
        _ name: [UInt8], in directory: FileDescriptor, handOver: (FileDescriptor) throws(Errno) -> Void
    ) throws(Errno) {
        let temporary = RestoreNames.temporary()
        try directory.makeDirectory(temporary, mode: 0o700)
        do throws(Errno) {
            let made = try directory.openForReading(temporary, O_DIRECTORY)
            // Otherwise the file system has no owners, or another folder was moved here.
            if try made.status().user == geteuid(), try made.names().isEmpty {
                try handOver(made)
                let status = try made.status()
                if status.user == 0 { adopted.insert(status.stamp.identity) }
            }
            try directory.rename(withoutReplacing: temporary, in: directory, to: name)
        } catch {
            try? directory.removeDirectory(temporary)
            throw error
        }
    }
}
