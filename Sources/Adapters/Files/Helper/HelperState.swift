import FoundationEssentials
import Glibc
import QuloudCore
import QuloudSystem

/// The helper's own folder: a record and a journal for each restore, and a record for each btrfs snapshot. Calls block.
///
/// A process that works with a journal or a snapshot holds a lock on its file.
package struct HelperState: Sendable {
    let folder: String
    /// Who alone may reach what is kept: root, also for a command that only has root's rights.
    let keeper: UInt32

    package static let packagedFolder = "/var/lib/quloud-helper"

    package init(folder: String) {
        self.folder = folder
        keeper = ProcessUser.hasRightsOfRoot ? 0 : geteuid()
    }

    /// Whether there is anything that `tidy` will have to remove.
    package var isEmpty: Bool { names(ending: ".restore").isEmpty && names(ending: ".snapshot").isEmpty }

    var asideName: [UInt8] { RestoreLeftover.asideName + (keeper == 0 ? [] : Array("-\(keeper)".utf8)) }

    static func newID() -> String { String(decoding: temporaryName(""), as: UTF8.self) }

    // MARK: Files

    private func path(_ name: String) -> SystemPath { Array("\(folder)/\(name)".utf8) }

    func names(ending: String) -> [String] {
        let all = (try? FileDescriptor.open(Array(folder.utf8), O_RDONLY | O_DIRECTORY).names()) ?? []
        return all.map { String(decoding: $0, as: UTF8.self) }.filter { $0.hasSuffix(ending) }
    }

    /// Throws `EWOULDBLOCK` while another process has it.
    func lock(_ name: String, creating: Bool = false) throws(Errno) -> FileDescriptor {
        if creating { _ = try openMakingDirectories(Array(folder.utf8)) }
        let file = try FileDescriptor.open(
            path(name), O_RDWR | O_NOFOLLOW | (creating ? O_CREAT | O_EXCL : 0), mode: 0o600)
        try file.lock()
        if creating, keeper != geteuid() { try file.setOwner(user: keeper, group: nil) }
        return file
    }

    /// Restores share this lock, and an undo has it alone. Otherwise an old file could return to a folder that a restore
    /// takes for its own, and may give to anybody.
    func takeTurn(alone: Bool) throws(TreeError) -> FileDescriptor {
        let own = try TreeError.catching { () throws(Errno) in try openMakingDirectories(Array(folder.utf8)) }
        guard flock(own.number, (alone ? LOCK_EX : LOCK_SH) | LOCK_NB) == 0 else {
            throw TreeError(.failed, "\(alone ? "a restore" : "an undo") is running; try again when it has finished")
        }
        return own
    }

    func remove(_ name: String) { _ = try? AtomicFile.remove(path(name)) }

    func save(_ record: UndoableRestore) throws(Errno) {
        guard let json = try? JSONEncoder().encode(record) else { throw Errno(EINVAL, "encode") }
        let place = path("\(record.id).restore")
        try AtomicFile.write(Array(json), to: place, permissions: 0o600)
        if keeper != geteuid() { try FileDescriptor.open(place, O_RDONLY).setOwner(user: keeper, group: nil) }
    }

    /// The newest first.
    func restores() -> [UndoableRestore] {
        let all = names(ending: ".restore").compactMap { name -> UndoableRestore? in
            (try? AtomicFile.read(path(name), sizeMax: 1 << 20)).flatMap { HelperFrame.decode($0) }
        }
        return all.sorted { $0.startedAt > $1.startedAt }
    }

    // MARK: Folders that only the keeper can reach

    /// - Throws: `EPERM` if another user could reach it.
    func privateFolder(_ name: [UInt8], in parent: FileDescriptor, creating: Bool) throws(Errno) -> FileDescriptor {
        var isNew = creating
        do { if creating { try parent.makeDirectory(name, mode: 0o700) } } catch  where error.code == EEXIST {
            isNew = false
        }
        let folder = try parent.openForReading(name, O_DIRECTORY)
        if isNew, keeper != geteuid(), try folder.names().isEmpty { try folder.setOwner(user: keeper, group: nil) }
        let status = try folder.status()
        guard status.user == keeper, status.permissions & 0o077 == 0 else {
            throw Errno(EPERM, "use \(PathText.text(name)), which other users can reach")
        }
        return folder
    }

    /// The folder that holds a private one, and that one, from the path of the latter.
    func openAside(holding path: SystemPath) throws(Errno) -> (top: FileDescriptor, aside: FileDescriptor) {
        let top = try FileDescriptor.openForReading(
            withoutLinks: path.parentAndName.parent.parentAndName.parent.forSystem, O_DIRECTORY)
        return (top, try privateFolder(asideName, in: top, creating: false))
    }

    // MARK: Expiry

    /// Deletes what has been kept for long enough, by this process's clock, and snapshots that nobody uses.
    package func tidy(now: Int64 = SystemTime().now.milliseconds) {
        for name in names(ending: ".snapshot") {
            if let record = try? lock(name) { BtrfsSnapshot.remove(recordedIn: record, named: name, self) }
        }
        for record in restores() where record.keptUntil <= now {
            try? discard(record, isFinal: record.keptUntil + Self.patience <= now)
        }
    }

    /// How long a disk that is away is waited for.
    private static let patience: Int64 = 365 * 86_400_000

    private func discard(_ record: UndoableRestore, isFinal: Bool) throws(Errno) {
        let journal = try lock("\(record.id).journal")
        defer { withExtendedLifetime(journal) {} }
        for place in record.asideFolders.map(\.bytes) {
            do throws(Errno) {
                let (top, aside) = try openAside(holding: place)
                do { try aside.removeTree(place.parentAndName.name) } catch  where error.code == ENOENT {}
                try? top.removeDirectory(asideName)
            } catch {
                guard isFinal else { throw error }
            }
        }
        remove("\(record.id).restore")
        remove("\(record.id).journal")
    }

    /// Deletes at once what a restore has replaced. The socket has no such request.
    package func discard(_ id: String) throws(TreeError) {
        let record = try restore(id)
        try TreeError.catching { () throws(Errno) in try discard(record, isFinal: false) }
    }

    func restore(_ id: String) throws(TreeError) -> UndoableRestore {
        let found = restores().filter { $0.id.hasPrefix(id) }
        guard found.count == 1, !id.isEmpty else {
            throw TreeError(.vanished, "there is no restore \(id.prefix(32)) that is still kept")
        }
        return found[0]
    }
}
