import Glibc
import QuloudCore
import QuloudSystem

/// Restores below a folder of this machine.
///
/// Directories are open to their owner alone, and files are without a name, until they are finished. Durable after
/// `sync`, which syncs the whole file system once.
package final class FileRestoreTree: RestoreTree {
    private let folder: RestoreFolder
    private let pool = BlockingPool(label: "quloud.restore", width: 4)
    private let readOnly = ReadOnlyFolders()

    /// Opens the folder at `root`, made with its parents where missing; a few blocking calls.
    /// - Parameter overwrite: entries in the way are replaced, except directories that are not empty.
    package init(root: SystemPath, overwrite: Bool) throws(TreeError) {
        folder = try TreeError.catching { () throws(Errno) in try RestoreFolder(root, overwrite: overwrite) }
    }

    package var overwrites: Bool { folder.overwrite }

    /// What a directory has that is not finished: nobody but its owner may enter, and two bits that mean nothing together, so that
    /// nobody else sets them. A restore that goes on tells by it what an interrupted one made.
    static let unfinished: UInt16 = 0o5700

    package func makeDirectory(_ path: TreePath, isReset: Bool) async throws(TreeError) -> DirectoryOrigin {
        guard path != .base else { return folder.isNew ? .made : .found }
        return try await pool.run { [folder, readOnly] () throws(TreeError) in
            let (directory, name) = try folder.place(path)
            let old = try? directory.status(of: name)
            if old?.kind != .directory {
                readOnly.admit(path, in: folder)
            } else if let old, !isReset {
                readOnly.note(old, at: path)
            }
            do throws(Errno) {
                try Self.begin(name, in: directory)
                return .made
            } catch  where error.code == EEXIST {
                try folder.refuseOther(name, in: directory)
                return try Self.enter(name, in: directory, overwrite: folder.overwrite, isReset: isReset)
            } catch {
                throw TreeError(error)
            }
        }
    }

    private static func begin(_ name: [UInt8], in directory: FileDescriptor) throws(Errno) {
        try directory.makeDirectory(name, mode: 0o700)
        // Where modes cannot be set, an interrupted one is taken for somebody's.
        try? directory.openDirectory(name).setPermissions(unfinished)
    }

    /// Root also finishes what the restore helper has left to it.
    static func isUnfinished(folder status: FileStatus) -> Bool {
        let isMarked = status.permissions == unfinished
        guard status.user != geteuid() else { return isMarked }
        guard ProcessUser.isRoot || ProcessUser.hasRightsOfRoot else { return false }
        return status.user == SystemAccounts.standIn || isMarked && status.user == RestoreFence.nobody
    }

    /// Uses the directory that is there, or makes one of what is there.
    private static func enter(
        _ name: [UInt8], in directory: FileDescriptor, overwrite: Bool, isReset: Bool
    ) throws(TreeError) -> DirectoryOrigin {
        do throws(Errno) {
            let status = try directory.status(of: name)
            if status.kind == .directory {
                if isUnfinished(folder: status) { return .unfinished }
                // Its final mode is set when it is finished; until then things are to be made in it.
                if isReset, status.permissions & 0o700 != 0o700, status.user == geteuid() {
                    try directory.openDirectory(name).setPermissions(status.permissions | 0o700)
                }
                return .found
            }
            // What stands on the way to what was asked for was not asked for.
            guard overwrite, isReset else { throw Errno(EEXIST, "create the folder") }
            try directory.unlink(name)
            try begin(name, in: directory)
            return .made
        } catch {
            throw TreeError(error)
        }
    }

    package func look(at path: TreePath) async throws(TreeError) -> FoundEntry? {
        try await pool.run { [folder, pool] () throws(TreeError) in
            let (directory, name) = try folder.place(path)
            do throws(Errno) {
                _ = try directory.status(of: name)
            } catch  where error.code == ENOENT {
                return nil
            } catch {
                throw TreeError(error)
            }
            try folder.refuseOther(name, in: directory)
            do throws(Errno) {
                let entry = try SourceEntries.entry(name, in: directory)
                guard entry.kind == .file else { return FoundEntry(entry, file: nil) }
                // What may not be read is as good as another file.
                guard let file = try? directory.openForReading(name), let status = try? file.status(),
                    status.kind == .file
                else { return FoundEntry(entry, file: nil) }
                return FoundEntry(entry, file: FilePart(file, stamp: status.stamp, pool: pool))
            } catch  where error.code == ENOENT {
                return nil
            } catch {
                throw TreeError(error)
            }
        }
    }

    package func part(of path: TreePath) async -> (any SourceFile)? {
        await pool.run { [folder, pool] in
            guard let (directory, name) = try? folder.place(path),
                let file = folder.openPart(of: name, in: directory, making: false), let status = try? file.status()
            else { return nil }
            return FilePart(file, stamp: status.stamp, pool: pool)
        }
    }

    package func setAttributes(_ attributes: EntryAttributes, of path: TreePath) async throws(TreeError) -> [String] {
        try await pool.run { [folder] () throws(TreeError) in
            let (directory, name) = try folder.place(path)
            let entry = try TreeError.catching { () throws(Errno) in try directory.openForReading(name) }
            return AttributeWriter.apply(attributes, to: .open(entry))
        }
    }

    package func setAsideLogs(of path: TreePath) async -> [String] {
        await pool.run { [folder] in
            guard let (directory, name) = try? folder.place(path) else { return [] }
            return folder.setAsideLogs(ofKept: name, in: directory)
        }
    }

    package func makeSymlink(
        _ path: TreePath, target: [UInt8], attributes: EntryAttributes
    ) async throws(TreeError) -> [String] {
        try await makeEntry(path, attributes) { (directory, name) throws(Errno) in
            try directory.symlink(name, target: target)
            return .symlink(name, in: directory)
        }
    }

    package func makeSpecial(
        _ path: TreePath, _ special: SpecialFile, attributes: EntryAttributes
    ) async throws(TreeError) -> [String] {
        try await makeEntry(path, attributes) { (directory, name) throws(Errno) in
            try directory.make(special, as: name)
            return .special(name, in: directory)
        }
    }

    /// - Parameter make: makes it in a directory, under a temporary name.
    private func makeEntry(
        _ path: TreePath, _ attributes: EntryAttributes,
        _ make: @escaping @Sendable (FileDescriptor, [UInt8]) throws(Errno) -> AttributeWriter.Target
    ) async throws(TreeError) -> [String] {
        try await pool.run { [folder, readOnly] () throws(TreeError) in
            let (directory, name) = try folder.place(path)
            try folder.refuseTaken(name, in: directory)
            readOnly.admit(path, in: folder)
            let temporary = RestoreNames.temporary()
            let made: AttributeWriter.Target
            do throws(Errno) {
                made = try make(directory, temporary)
            } catch {
                // Some file systems fail, and leave a file.
                try? directory.unlink(temporary)
                throw TreeError(error)
            }
            let notes = AttributeWriter.apply(attributes, to: made)
            try folder.publish(temporary, as: name, in: directory)
            if folder.overwrite { folder.forget(path) }
            return notes
        }
    }

    @discardableResult
    package func makeHardLink(_ path: TreePath, to original: TreePath) async throws(TreeError) -> [String] {
        try await pool.run { [folder, pool, readOnly] () throws(TreeError) in
            readOnly.admit(path, in: folder)
            let (directory, name) = try folder.place(path)
            let (originalDirectory, originalName) = try folder.place(original)
            do throws(Errno) {
                try Self.link(name, in: directory, to: originalName, in: originalDirectory, folder)
                if folder.overwrite { folder.forget(path) }
                return []
            } catch  where error.code == EEXIST {
                guard try Self.isSame(name, in: directory, as: originalName, in: originalDirectory) else {
                    throw folder.refusal(of: name, in: directory)
                }
                return []
            } catch  where error.isUnknownLink {
                let file = try FileRestoreFile(path, in: folder, pool: pool)
                return try Self.copy(originalName, in: originalDirectory, to: file) + [
                    "restored as a copy of /\(original), because creating a hard link failed: \(error.message)"
                ]
            } catch {
                throw TreeError(error)
            }
        }
    }

    private static func link(
        _ name: [UInt8], in directory: FileDescriptor, to original: [UInt8], in originals: FileDescriptor,
        _ folder: RestoreFolder
    ) throws(Errno) {
        do throws(Errno) {
            try directory.link(original, in: originals, as: name)
        } catch  where error.code == EEXIST && folder.overwrite {
            let temporary = RestoreNames.temporary()
            try directory.link(original, in: originals, as: temporary)
            do {
                try folder.publish(temporary, as: name, in: directory)
            } catch {
                throw Errno(EEXIST, "link")
            }
        }
    }

    private static func isSame(
        _ name: [UInt8], in directory: FileDescriptor, as original: [UInt8], in originals: FileDescriptor
    ) throws(TreeError) -> Bool {
        do {
            let (one, other) = (try directory.status(of: name), try originals.status(of: original))
            return (one.device, one.inode) == (other.device, other.inode)
        } catch {
            throw TreeError(error)
        }
    }

    private static func copy(
        _ original: [UInt8], in originals: FileDescriptor, to file: FileRestoreFile
    ) throws(TreeError) -> [String] {
        let entry = try TreeError.catching { () throws(Errno) in try SourceEntries.entry(original, in: originals) }
        let source = try TreeError.catching { () throws(Errno) in try originals.openForReading(original) }
        try file.copyNow(source, size: entry.stamp.size)
        return try file.finishNow(size: entry.stamp.size, attributes: entry.attributes)
    }

    package func makeFile(
        _ path: TreePath, size: Int64, continuing part: (any SourceFile)?
    ) async throws(TreeError) -> any RestoreFile {
        try await pool.run { [folder, pool, readOnly] () throws(TreeError) in
            readOnly.admit(path, in: folder)
            return try FileRestoreFile(path, size: size, continuing: part as? FilePart, in: folder, pool: pool)
        }
    }

    package func makeFiles(_ files: [SmallFile]) async -> [Result<[String], TreeError>] {
        await pool.run { [folder, pool, readOnly] in
            files.map { file in
                Result { () throws(TreeError) in
                    readOnly.admit(file.path, in: folder)
                    let restored = try FileRestoreFile(file.path, in: folder, pool: pool, early: false)
                    try restored.writeNow(file.content)
                    return try restored.finishNow(size: Int64(file.content.count), attributes: file.attributes)
                }
            }
        }
    }

    package func finishDirectory(
        _ path: TreePath, origin: DirectoryOrigin, attributes: EntryAttributes?
    ) async throws(TreeError) -> [String] {
        try await pool.run { [folder, readOnly] () throws(TreeError) in
            let directory = try folder.directory(path)
            if origin != .made { _ = folder.clean(directory, at: path) }
            try TreeError.catching { () throws(Errno) in try readOnly.close(path) }
            return attributes.map { AttributeWriter.apply($0, to: .open(directory)) } ?? []
        }
    }

    package func sync() async throws(TreeError) {
        try await pool.tree { [folder] () throws(Errno) in try folder.sync() }
    }
}

extension FileDescriptor {
    /// Open to its owner alone.
    func make(_ special: SpecialFile, as name: [UInt8]) throws(Errno) {
        switch special {
        case .fifo: try makeSpecial(name, .fifo, mode: 0o600)
        case .socket: try makeSpecial(name, .socket, mode: 0o600)
        case .characterDevice(let number):
            try makeSpecial(name, .characterDevice, mode: 0o600, major: number.major, minor: number.minor)
        case .blockDevice(let number):
            try makeSpecial(name, .blockDevice, mode: 0o600, major: number.major, minor: number.minor)
        }
    }
}
