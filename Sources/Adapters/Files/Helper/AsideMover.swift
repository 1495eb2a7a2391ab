import Glibc
import QuloudCore
import QuloudSystem

/// Moves old entries out of a restore's way, to the same path below a private folder on their own file system.
final class AsideMover {
    private let ground: HelperGround
    private let journal: RestoreJournal
    /// Neighbours go to the same folder.
    private var last: (directory: TreePath, mirror: FileDescriptor, aside: Int)?

    init(_ ground: HelperGround, _ journal: RestoreJournal) { (self.ground, self.journal) = (ground, journal) }

    /// A folder must be empty. Does nothing if there is no such entry.
    /// - Parameter isRestored: a restore has made it, which may have been onto root's empty disk.
    func setAside(_ path: TreePath, isRestored: Bool = false) throws(TreeError) {
        let (passed, passedName) = try ground.reach(path)
        guard let kind = try ground.status(of: passedName, in: passed)?.kind else { return }
        let (directory, name) = try ground.place(path, isFolder: kind == .directory || isRestored)
        guard let old = try ground.status(of: name, in: directory) else { return }
        guard old.kind == kind else { throw TreeError(.changed, "was replaced during the restore") }
        try ground.folder.refuseOther(name, in: directory)
        if ground.fence != nil, old.user == 0 { throw ground.refusal("would replace an entry of root's") }
        guard old.kind != .directory else { return try remove(folder: name, in: directory, at: path) }
        let wasOpen = try ground.fence?.isOpen(ground.attributes(of: directory)) ?? true
        let (mirror, aside) = try mirror(of: path.parent)
        try TreeError.catching { () throws(Errno) in
            try journal.add(.setAside(RawText(absolute: path), aside: aside, wasOpen: wasOpen), bytes: old.size)
            try mirror.rename(withoutReplacing: name, in: directory)
            // A folder that took the name meanwhile may have mounts in it, which expiry must not reach.
            guard try mirror.status(of: name).kind == .directory else { return }
            try directory.rename(withoutReplacing: name, in: mirror)
            throw Errno(EISDIR, "move the old file aside")
        }
    }

    private func remove(folder name: [UInt8], in directory: FileDescriptor, at path: TreePath) throws(TreeError) {
        try TreeError.catching { () throws(Errno) in
            let attributes = HelperAttributes(try SourceEntries.entry(name, in: directory).attributes)
            try journal.add(.removedFolder(RawText(absolute: path), attributes))
            try directory.removeDirectory(name)
        }
    }

    private func mirror(of directory: TreePath) throws(TreeError) -> (FileDescriptor, Int) {
        if let last, last.directory == directory { return (last.mirror, last.aside) }
        let (aside, asidePath) = try ground.aside(in: ground.top(above: directory))
        let id = Array(journal.record.id.utf8)
        return try TreeError.catching { () throws(Errno) in
            let position = try journal.position(ofAside: asidePath + [UInt8(ascii: "/")] + id)
            var mirror = aside
            for name in [id] + directory.names.map({ Array($0) }) {
                mirror = try ground.state.privateFolder(name, in: mirror, creating: true)
            }
            last = (directory, mirror, position)
            return (mirror, position)
        }
    }
}

extension FileDescriptor {
    /// Moves `name` from `other` to this directory. Network and FUSE file systems may only offer a look and a plain rename.
    func rename(withoutReplacing name: [UInt8], in other: FileDescriptor, to newName: [UInt8]? = nil) throws(Errno) {
        let target = newName ?? name
        do { try rename(new: name, in: other, to: target) } catch
            where [EINVAL, ENOSYS, EOPNOTSUPP].contains(error.code)
        {
            guard (try? status(of: target)) == nil else { throw Errno(EEXIST, "rename") }
            try rename(name, in: other, to: target)
        }
    }
}
