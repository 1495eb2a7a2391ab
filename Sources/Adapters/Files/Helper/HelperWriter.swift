import Glibc
import QuloudCore
import QuloudSystem

/// Makes the entries of one restore. It never changes an old file: that is moved aside once its successor is whole.
final class HelperWriter {
    let ground: HelperGround
    let journal: RestoreJournal
    let mover: AsideMover
    let overwrites: Bool
    /// Folders that this restore has made and not finished, which contain nothing old.
    var newFolders: Set<[UInt64]> = []
    private var current: (path: TreePath, file: FileRestoreFile)?
    private let pool = BlockingPool(label: "quloud.helper.unused", width: 1)

    private let turn: FileDescriptor

    init(_ ground: HelperGround, title: String, overwrites: Bool, isUndo: Bool = false) throws(TreeError) {
        turn = try ground.state.takeTurn(alone: isUndo)
        (self.ground, self.overwrites) = (ground, overwrites)
        journal = try TreeError.catching { () throws(Errno) in
            try RestoreJournal(title: title, tops: ground.tops, in: ground.state)
        }
        mover = AsideMover(ground, journal)
        ground.journal = journal
    }

    /// What the fence lets an entry have, and notes on the rest.
    func permitted(_ saved: EntryAttributes, for kind: SourceEntry.Kind, in directory: FileDescriptor) throws(TreeError)
        -> (EntryAttributes, [String])
    {
        guard let fence = ground.fence else { return (saved, []) }
        var attributes = saved
        // Another owner's files go to the owner of their folder.
        if saved.user == EntryAttributes.anybody {
            let parent = try TreeError.catching { () throws(Errno) in try directory.status() }
            (attributes.user, attributes.group) = (parent.user == 0 ? fence.standIn : parent.user, parent.group)
        }
        if let reason = fence.refusal(of: kind, attributes) { throw ground.refusal(reason) }
        attributes.xattrs = saved.xattrs.filter(RestoreFence.allows)
        let dropped = saved.xattrs.filter { !RestoreFence.allows($0) }
        return (attributes, dropped.map { ground.note(refusing: "the extended attribute \(PathText.text($0.name))") })
    }

    // MARK: Files

    /// - Returns: whether what is written is kept after an interruption.
    func beginFile(_ path: TreePath, size: Int64, continues: Bool) throws(TreeError) -> Bool {
        current = nil
        let (directory, name) = try ground.place(path)
        var part: FilePart?
        if continues {
            guard let file = ground.folder.openPart(of: name, in: directory, making: false),
                let status = try? file.status()
            else { throw TreeError(.changed, "another restore is using the partial file") }
            part = FilePart(file, stamp: status.stamp, pool: pool)
        }
        let file = try FileRestoreFile(
            path, size: size, continuing: part, in: ground.folder, pool: pool, early: !overwrites)
        if file.isKept {
            try TreeError.catching { () throws(Errno) in try journal.add(.beganPart(RawText(absolute: path))) }
        }
        current = (path, file)
        return file.isKept
    }

    func write(_ bytes: [UInt8], at offset: Int64) throws(TreeError) {
        guard let current, (0...Int64.max / 2).contains(offset) else {
            throw TreeError(.failed, "no file is being written there")
        }
        try current.file.writeNow(bytes, at: offset)
    }

    func finishFile(size: Int64, _ saved: EntryAttributes) throws(TreeError) -> [String] {
        guard let (path, file) = current, size >= 0 else { throw TreeError(.failed, "no file is being written") }
        current = nil
        let (now, name) = try ground.place(path)
        let (attributes, notes) = try permitted(saved, for: .file, in: now)
        let more = try file.finishNow(size: size, attributes: attributes) {
            (directory, status, isDatabase) throws(TreeError) in
            let (opened, found) = try TreeError.catching { () throws(Errno) in
                (try directory.status(), try now.status())
            }
            guard opened.stamp.identity == found.stamp.identity else {
                throw TreeError(.changed, "its folder was moved during the restore")
            }
            try self.makeRoom(for: status, at: path, name, in: now)
            return isDatabase ? try self.moveLogs(of: path, name, in: now) : []
        }
        return notes + more
    }

    /// A copy with the attributes takes the place of the old file.
    func setAttributes(_ attributes: EntryAttributes, of path: TreePath) throws(TreeError) -> [String] {
        let (directory, name) = try ground.place(path)
        _ = try permitted(attributes, for: .file, in: directory)
        return try copy(try regularFile(name, in: directory), to: path, attributes)
    }

    func makeHardLink(_ path: TreePath, to original: TreePath) throws(TreeError) -> [String] {
        let (passed, passedName) = try ground.reach(path)
        let (originals, originalName) = try ground.reach(original)
        let file = try regularFile(originalName, in: originals)
        let (status, saved) = try TreeError.catching { () throws(Errno) in
            (try file.status(), try SourceEntries.attributes(of: file).0)
        }
        if try ground.status(of: passedName, in: passed)?.stamp.identity == status.stamp.identity { return [] }
        let (directory, name) = try ground.place(path)
        _ = try permitted(saved, for: .file, in: directory)
        // A link would show the file in a place where the caller's sandbox lets it write.
        if ground.fence?.isWritable(saved) != true {
            let temporary = RestoreNames.temporary()
            if (try? directory.link(unnamed: file, as: temporary)) != nil {
                try publish(temporary, status, at: path, name, in: directory)
                return []
            }
        }
        return try copy(file, to: path, saved) + ["restored as a copy of /\(original), not as a hard link"]
    }

    private func regularFile(_ name: [UInt8], in directory: FileDescriptor) throws(TreeError) -> FileDescriptor {
        try TreeError.catching { () throws(Errno) in
            guard try directory.status(of: name).kind == .file else { throw Errno(ENXIO, "open") }
            let file = try directory.openForReading(name)
            guard try file.status().kind == .file else { throw Errno(ENXIO, "open") }
            return file
        }
    }

    private func copy(_ source: FileDescriptor, to path: TreePath, _ attributes: EntryAttributes) throws(TreeError)
        -> [String]
    {
        // A large file may be under way.
        let interrupted = current
        defer { current = interrupted }
        let size = try TreeError.catching { () throws(Errno) in try source.status().size }
        _ = try beginFile(path, size: 0, continues: false)
        try current?.file.copyNow(source, size: size)
        return try finishFile(size: size, attributes)
    }

    func makeFile(_ path: TreePath, _ content: [UInt8], _ attributes: EntryAttributes) throws(TreeError) -> [String] {
        let interrupted = current
        defer { current = interrupted }
        _ = try beginFile(path, size: 0, continues: false)
        try write(content, at: 0)
        return try finishFile(size: Int64(content.count), attributes)
    }

    // MARK: Links and special files

    func make(_ kind: SourceEntry.Kind, at path: TreePath, _ saved: EntryAttributes) throws(TreeError) -> [String] {
        let (directory, name) = try ground.place(path)
        if case .symlink = kind, let reason = ground.fence?.refusal(ofLinkAt: path) { throw ground.refusal(reason) }
        let (attributes, notes) = try permitted(saved, for: kind, in: directory)
        let temporary = RestoreNames.temporary()
        let status: FileStatus
        do throws(Errno) {
            if case .symlink(let target) = kind { try directory.symlink(temporary, target: target) }
            if case .special(let special) = kind { try directory.make(special, as: temporary) }
            // By descriptor, because the folder's owner could put anything under that name.
            let made = try directory.open(temporary, FileDescriptor.pathOnly | O_NOFOLLOW)
            let fresh = try made.status()
            guard Self.isOfKind(fresh, kind), fresh.links == 1 else { throw Errno(ENXIO, "open") }
            do { try made.setOwner(user: attributes.user, group: attributes.group) } catch  where ground.fence == nil {}
            if fresh.kind != .symlink { try made.setPermissions(attributes.mode) }
            try made.setModified(seconds: attributes.modifiedSeconds, nanoseconds: attributes.modifiedNanoseconds)
            status = try made.status()
        } catch {
            try? directory.unlink(temporary)
            throw TreeError(error)
        }
        try publish(temporary, status, at: path, name, in: directory)
        let made = EntryAttributes(
            mode: status.permissions, user: status.user, group: status.group, modifiedSeconds: status.modifiedSeconds,
            modifiedNanoseconds: status.modifiedNanoseconds)
        return notes + made.differences(from: attributes, isLink: status.kind == .symlink)
    }

    private static func isOfKind(_ status: FileStatus, _ kind: SourceEntry.Kind) -> Bool {
        switch kind {
        case .special(.characterDevice): status.kind == .characterDevice
        case .special(.blockDevice): status.kind == .blockDevice
        default: [.symlink, .fifo, .socket].contains(status.kind)
        }
    }

    private func publish(
        _ temporary: [UInt8], _ status: FileStatus, at path: TreePath, _ name: [UInt8], in directory: FileDescriptor
    )
        throws(TreeError)
    {
        do { try makeRoom(for: status, at: path, name, in: directory) } catch {
            try? directory.unlink(temporary)
            throw error
        }
        try ground.folder.publish(temporary, as: name, in: directory)
    }

    private func makeRoom(for new: FileStatus, at path: TreePath, _ name: [UInt8], in directory: FileDescriptor)
        throws(TreeError)
    {
        if overwrites { try mover.setAside(path) } else { try ground.folder.refuseTaken(name, in: directory) }
        let step = RestoreJournal.Step.made(
            RawText(absolute: path), inode: new.inode, size: new.size, modified: new.modifiedSeconds,
            nanoseconds: new.modifiedNanoseconds)
        try TreeError.catching { () throws(Errno) in try journal.add(step) }
    }

    // MARK: SQLite's logs

    /// Of a database that stays as it is.
    func setAsideLogs(of path: TreePath) throws(TreeError) -> [String] {
        let (directory, name) = try ground.folder.place(path)
        let logs = Self.logs(of: name).filter { log in
            (try? directory.status(of: log)).map { $0.size > 0 && !ground.folder.isRestored($0) } == true
        }
        guard !logs.isEmpty else { return [] }
        guard overwrites, !ground.folder.isInUse(name + Self.index, in: directory) else {
            let hint =
                overwrites
                ? "stop the program that has the database open, then restore again"
                : "replace existing files to move it aside"
            return logs.map { "\(PathText.text($0)) contains changes made after the backup (\(hint))" }
        }
        return try moveLogs(of: path, name, in: directory)
    }

    private static let index = Array("-shm".utf8)

    private static func logs(of name: [UInt8]) -> [[UInt8]] { ["-wal", "-journal"].map { name + Array($0.utf8) } }

    /// SQLite would apply them to the restored database.
    private func moveLogs(of path: TreePath, _ name: [UInt8], in directory: FileDescriptor) throws(TreeError)
        -> [String]
    {
        let old = Self.logs(of: name).filter { log in
            (try? directory.status(of: log)).map { $0.kind == .file && !ground.folder.isRestored($0) } == true
        }
        guard !old.isEmpty else { return [] }
        let isInUse = ground.folder.isInUse(name + Self.index, in: directory)
        for log in (old + [name + Self.index]).compactMap(path.parent.appending) { try mover.setAside(log) }
        return isInUse ? ["a program is still using the previous database; restart that program"] : []
    }

    func sync() throws(TreeError) {
        try TreeError.catching { () throws(Errno) in
            try journal.sync()
            try ground.folder.sync()
        }
    }

    func close() {
        current = nil
        journal.close()
        try? turn.unlock()
    }
}
