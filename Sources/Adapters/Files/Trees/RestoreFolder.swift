import Glibc
import QuloudCore
import QuloudSystem
import Synchronization

/// The folder that is restored to: opens directories in it name by name without following links, and gives whole
/// entries their names.
final class RestoreFolder: Sendable {
    private struct Cache {
        var directories: [TreePath: (directory: FileDescriptor, lastUse: UInt64)] = [:]
        var uses: UInt64 = 0
        /// A folder on each file system that was entered, by device.
        var volumes: [UInt64: FileDescriptor] = [:]
    }

    private static let openMax = 128

    let root: FileDescriptor
    let overwrite: Bool
    /// Files get their first name when they are whole, so that a process that is killed leaves nothing.
    private let usesUnnamedFiles: Bool
    private let cache = Mutex(Cache())
    private let names = ExactNames()
    /// Ways to name a file that this restore found the file system not to know.
    private let knowsRenameNew = Atomic(true)
    private let knowsLinks = Atomic(true)
    /// False on rclone, known by its EIO for links. It uploads an empty file some time after `close` has returned, over
    /// whatever has been renamed to that name since.
    private let allowsPlaceholders = Atomic(true)
    /// Parts that this restore leaves for the next one.
    private let keptParts = Mutex<Set<TreePath>>([])
    /// Logs of databases that came back as files: inodes.
    private let restoredLogs = Mutex<Set<UInt64>>([])
    /// The folder was made for this restore.
    let isNew: Bool
    private let keepsOpen: Bool

    /// - Parameter keepsOpen: false finds each folder by its path every time, so that nothing follows one that was moved.
    init(_ path: SystemPath, overwrite: Bool, keepsOpen: Bool = true) throws(Errno) {
        self.keepsOpen = keepsOpen
        isNew = (try? FileDescriptor.open(path.forSystem, O_RDONLY | O_DIRECTORY)) == nil
        // What is restored into it has its own modes, and its owners must be able to reach it.
        // Root's command runs as the node's user, who must not own the top of what it restores.
        root = try openMakingDirectories(path, mode: 0o755, forRoot: ProcessUser.hasRightsOfRoot)
        self.overwrite = overwrite
        usesUnnamedFiles = (try? root.openUnnamed(mode: 0o600)) != nil && access("/proc/self/fd", X_OK) == 0
    }

    /// The directory at `path`. `.changed` when a name on the way is no directory.
    func directory(_ path: TreePath) throws(TreeError) -> FileDescriptor {
        var missing: [TreePath] = []
        var known = path
        var directory = root
        while known != .base {
            if let open = cached(known) {
                directory = open
                break
            }
            missing.append(known)
            known = known.parent
        }
        try TreeError.catching { () throws(Errno) in
            for path in missing.reversed() {
                directory = try directory.openDirectory(Array(path.name))
                if keepsOpen { keep(directory, at: path) }
            }
            if !missing.isEmpty { try noteVolume(of: directory) }
        }
        return directory
    }

    private func noteVolume(of directory: FileDescriptor) throws(Errno) {
        let device = try directory.status().device
        cache.withLock { cache in
            guard cache.volumes[device] == nil else { return }
            cache.volumes[device] = try? directory.openForReading([UInt8(ascii: ".")], O_DIRECTORY)
        }
    }

    /// A restore in place reaches other file systems than that of the root.
    func sync() throws(Errno) {
        var volumes = cache.withLock(\.volumes)
        volumes[try root.status().device] = root
        for volume in volumes.values { try volume.syncFileSystem() }
    }

    /// The directory that is to hold `path`, and the last name.
    func place(_ path: TreePath) throws(TreeError) -> (directory: FileDescriptor, name: [UInt8]) {
        guard path != .base else { throw TreeError(.exists, "cannot replace the target folder itself") }
        return (try directory(path.parent), Array(path.name))
    }

    /// Throws `.exists` when `name` is taken and must not be overwritten.
    func refuseTaken(_ name: [UInt8], in directory: FileDescriptor) throws(TreeError) {
        guard !overwrite else { return }
        do {
            _ = try directory.status(of: name)
        } catch  where error.code == ENOENT {
            return
        } catch {
            throw TreeError(error)
        }
        throw refusal(of: name, in: directory)
    }

    /// Why a name that is there cannot be given: it is taken, or it is another's in other letters.
    func refusal(of name: [UInt8], in directory: FileDescriptor) -> TreeError {
        (try? names.has(name, in: directory)) == false ? .collides : .taken
    }

    /// Throws `.exists` when what was found under `name` has another one, in other letters.
    func refuseOther(_ name: [UInt8], in directory: FileDescriptor) throws(TreeError) {
        let isExact = try TreeError.catching { () throws(Errno) in try names.has(name, in: directory) }
        guard isExact else { throw .collides }
    }

    func keepPart(of path: TreePath) { keptParts.withLock { _ = $0.insert(path) } }
    func forgetPart(of path: TreePath) { keptParts.withLock { _ = $0.remove(path) } }
    func isRestored(_ log: FileStatus) -> Bool { restoredLogs.withLock { $0.contains(log.inode) } }
    func isPartKept(_ path: TreePath) -> Bool { keptParts.withLock { $0.contains(path) } }

    /// Forgets open directories, when one may have been removed.
    func forget(_ path: TreePath) {
        cache.withLock { cache in cache.directories = cache.directories.filter { !path.contains($0.key) } }
    }

    private func cached(_ path: TreePath) -> FileDescriptor? {
        cache.withLock { cache in
            guard let found = cache.directories[path] else { return nil }
            cache.uses += 1
            cache.directories[path] = (found.directory, cache.uses)
            return found.directory
        }
    }

    private func keep(_ directory: FileDescriptor, at path: TreePath) {
        cache.withLock { cache in
            if cache.directories.count >= Self.openMax,
                let oldest = cache.directories.min(by: { $0.value.lastUse < $1.value.lastUse })
            {
                cache.directories[oldest.key] = nil
            }
            cache.uses += 1
            cache.directories[path] = (directory, cache.uses)
        }
    }
}

// MARK: - Naming what is whole

extension RestoreFolder {
    /// A file under way in `directory`; `name` is its temporary name, if it has one.
    func stage(in directory: FileDescriptor) throws(Errno) -> (file: FileDescriptor, name: [UInt8]?) {
        if usesUnnamedFiles, knowsLinks.load(ordering: .relaxed) {
            do {
                return (try directory.openUnnamed(mode: 0o600), nil)
            } catch  where error.code == EOPNOTSUPP || error.code == EISDIR || error.code == ENOENT {
                // Another file system may be mounted below the root.
            }
        }
        let name = RestoreNames.temporary()
        let file = try directory.open(
            name, O_RDWR | O_CREAT | O_EXCL | O_NOFOLLOW, mode: mode_t(Self.unfinishedFile))
        // Says to other restores that somebody works at it.
        try? file.lock()
        return (file, name)
    }

    /// Gives a file without a name that of `path`.
    func publish(unnamed file: FileDescriptor, as name: [UInt8], in directory: FileDescriptor) throws(TreeError) {
        do throws(Errno) {
            try give(name, toUnnamed: file, in: directory)
            noteLog(name, in: directory)
        } catch {
            throw explained(error, name, in: directory)
        }
    }

    private func give(_ name: [UInt8], toUnnamed file: FileDescriptor, in directory: FileDescriptor) throws(Errno) {
        do throws(Errno) {
            return try directory.link(unnamed: file, as: name)
        } catch  where error.code == EEXIST {
            guard overwrite else { throw error }
        }
        let temporary = RestoreNames.temporary()
        try directory.link(unnamed: file, as: temporary)
        try give(name, to: temporary, in: directory)
    }

    /// Renames; what cannot be renamed is removed.
    func publish(_ temporary: [UInt8], as name: [UInt8], in directory: FileDescriptor) throws(TreeError) {
        do {
            try give(name, to: temporary, in: directory)
            noteLog(name, in: directory)
        } catch {
            throw explained(error, name, in: directory)
        }
    }

    private func noteLog(_ name: [UInt8], in directory: FileDescriptor) {
        guard Self.isLog(name), let status = try? directory.status(of: name) else { return }
        restoredLogs.withLock { _ = $0.insert(status.inode) }
    }

    private func explained(_ error: Errno, _ name: [UInt8], in directory: FileDescriptor) -> TreeError {
        error.code == EEXIST ? refusal(of: name, in: directory) : TreeError(error)
    }

    private func give(_ name: [UInt8], to temporary: [UInt8], in directory: FileDescriptor) throws(Errno) {
        do throws(Errno) {
            do throws(Errno) {
                try giveNew(name, to: temporary, in: directory)
            } catch  where error.code == EEXIST {
                // What bears the name in other letters is not what is to be replaced.
                guard overwrite, try names.has(name, in: directory) else { throw error }
                try replace(name, by: temporary, in: directory)
            }
        } catch {
            try? directory.unlink(temporary)
            throw error
        }
    }

    /// In the first way that the file system knows: a rename that spares what is there; a link, which never replaces; and, as the
    /// last resort, an empty file that takes the name, and is replaced at once. Where even that is unsafe, a look and
    /// a plain rename.
    private func giveNew(_ name: [UInt8], to temporary: [UInt8], in directory: FileDescriptor) throws(Errno) {
        if knowsRenameNew.load(ordering: .relaxed) {
            do throws(Errno) {
                return try directory.rename(new: temporary, in: directory, to: name)
            } catch  where error.isUnknownCall {
                knowsRenameNew.store(false, ordering: .relaxed)
            }
        }
        if knowsLinks.load(ordering: .sequentiallyConsistent) {
            var isLinked = false
            do throws(Errno) {
                try directory.link(temporary, in: directory, as: name)
                isLinked = true
            } catch  where error.isUnknownLink {
                if error.code == EIO { allowsPlaceholders.store(false, ordering: .sequentiallyConsistent) }
                knowsLinks.store(false, ordering: .sequentiallyConsistent)
            }
            if isLinked { return try directory.unlink(temporary) }
        }
        guard allowsPlaceholders.load(ordering: .sequentiallyConsistent) else {
            do throws(Errno) {
                _ = try directory.status(of: name)
            } catch  where error.code == ENOENT {
                return try directory.rename(temporary, in: directory, to: name)
            }
            throw Errno(EEXIST, "rename")
        }
        _ = try directory.open(name, O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW, mode: 0o600)
        do throws(Errno) {
            try directory.rename(temporary, in: directory, to: name)
        } catch {
            try? directory.unlink(name)
            throw error
        }
    }

    private func replace(_ name: [UInt8], by temporary: [UInt8], in directory: FileDescriptor) throws(Errno) {
        do {
            try directory.rename(temporary, in: directory, to: name)
        } catch  where error.code == EISDIR {
            // Only an empty directory makes room for a file.
            try directory.removeDirectory(name)
            try directory.rename(temporary, in: directory, to: name)
        }
        // Renaming one link of a file over another does nothing and leaves both.
        try? directory.unlink(temporary)
    }
}

extension Errno {
    /// The file system does not know the call.
    fileprivate var isUnknownCall: Bool { code == EINVAL || code == ENOSYS || code == EOPNOTSUPP }
    /// The file system has no hard links, or has as many to this file as it can. rclone answers EIO; on a disk that
    /// really fails, the other way fails too.
    var isUnknownLink: Bool { isUnknownCall || code == EPERM || code == EMLINK || code == EXDEV || code == EIO }
}

// MARK: - What interrupted restores left

extension RestoreFolder {
    /// The file that a part of `name` is kept in, locked; `nil` when there is none, or another restore works at it.
    func openPart(of name: [UInt8], in directory: FileDescriptor, making: Bool) -> FileDescriptor? {
        guard let part = RestoreNames.part(of: name) else { return nil }
        let flags = O_RDWR | O_NOFOLLOW | O_NONBLOCK
        if making, let file = try? directory.open(part, flags | O_CREAT | O_EXCL, mode: mode_t(Self.unfinishedFile)) {
            return (try? file.lock()) != nil ? file : nil
        }
        guard let file = try? directory.open(part, flags), (try? file.lock()) != nil, let status = try? file.status(),
            // Somebody else may have put it there.
            isUnfinished(status), status.links == 1,
            // Another restore may have finished it just now.
            let named = try? directory.status(of: part), named.inode == status.inode
        else { return nil }
        return file
    }

    /// Removes what interrupted restores left in a directory and nobody works at. Returns how much that was.
    func clean(_ directory: FileDescriptor, at path: TreePath) -> Int {
        var found: [[UInt8]] = []
        do { try directory.forEachName { if RestoreLeftover.isOne($0) { found.append($0) } } } catch { return 0 }
        return found.count { name in
            if name.starts(with: RestoreLeftover.partPrefix),
                let whole = path.appending(Array(name.dropFirst(RestoreLeftover.partPrefix.count))), isPartKept(whole)
            {
                return false
            }
            guard let status = try? directory.status(of: name),
                RestoreLeftover.isOne(name, isFile: status.kind == .file, mode: status.permissions),
                isUnfinished(status), isLeft(name, status, directory)
            else { return false }
            return (try? directory.unlink(name)) != nil
        }
    }

    /// A file under way is open to its owner alone, and has a bit that means nothing for files, so that nobody else sets it: a name
    /// alone makes nobody's file a restore's. Links have no mode, and their names for a moment only.
    static let unfinishedFile = RestoreLeftover.unfinishedMode
    private func isUnfinished(_ status: FileStatus) -> Bool {
        // The restore helper's files are root's.
        guard status.user == geteuid() || status.user == 0 && ProcessUser.hasRightsOfRoot else { return false }
        return status.kind == .file ? status.permissions == Self.unfinishedFile : true
    }

    private func isLeft(_ name: [UInt8], _ status: FileStatus, _ directory: FileDescriptor) -> Bool {
        guard status.kind == .file else {
            // Links and special files have these names for a moment only, and cannot be locked.
            return status.kind != .directory && status.changedSeconds < Int64(time(nil)) - 3600
        }
        guard let file = try? directory.open(name, O_RDWR | O_NOFOLLOW | O_NONBLOCK) else { return false }
        return (try? file.lock()) != nil
    }
}
