import Glibc
import QuloudCore
import QuloudSystem

/// A read-only snapshot of a subvolume, in the private folder on it. Its record lets a later process remove it after a crash.
final class BtrfsSnapshot {
    private let state: HelperState
    private let name: String
    private let record: FileDescriptor
    private let subvolume: TreePath
    private let place: SystemPath

    /// One for each backup that runs at the same time.
    private static let perSubvolumeMax = 4
    private static let prefix = Array("snapshot-".utf8)

    /// The top of the subvolume that holds a folder.
    static func subvolume(of folder: TreePath, on ground: HelperGround) throws(TreeError) -> TreePath {
        if let fence = ground.fence,
            fence.depth(of: folder) == nil || folder.names.contains(where: RestoreLeftover.isReserved)
        {
            throw TreeError(.denied, "/\(folder) is outside the folders that /etc/quloud-helper.conf allows")
        }
        let directory = try ground.folder.directory(folder)
        let (kind, device) = try TreeError.catching { () throws(Errno) in
            (try FileSystemKind(of: directory), try directory.status().device)
        }
        guard kind == .btrfs else { throw TreeError(.failed, "/\(folder) is on \(kind), not on btrfs") }
        var top = folder
        while let status = try ground.status(of: [UInt8(ascii: ".")], in: ground.folder.directory(top)),
            status.device == device
        {
            if status.inode == FileDescriptor.subvolumeInode { return top }
            guard top != .base else { break }
            top = top.parent
        }
        throw TreeError(.failed, "the top of the subvolume that holds /\(folder) is not mounted")
    }

    init(of subvolume: TreePath, holding folder: TreePath, on ground: HelperGround) throws(TreeError) {
        let (state, id) = (ground.state, HelperState.newID())
        let source = try ground.folder.directory(subvolume)
        let (aside, asidePath) = try ground.aside(in: ground.top(above: folder))
        let (own, name) = (Self.prefix + Array(id.utf8), "\(id).snapshot")
        let place = asidePath + [UInt8(ascii: "/")] + own
        record = try TreeError.catching { () throws(Errno) in
            guard try aside.names().count(where: { $0.starts(with: Self.prefix) }) < Self.perSubvolumeMax else {
                throw Errno(EBUSY, "make one more btrfs snapshot")
            }
            let record = try state.lock(name, creating: true)
            try record.write(place)
            try record.sync()
            try FileDescriptor.open(Array(state.folder.utf8), O_RDONLY | O_DIRECTORY).sync()
            do throws(Errno) {
                try aside.makeSnapshot(of: source.openForReading([UInt8(ascii: ".")], O_DIRECTORY), as: own)
            } catch {
                Self.remove(recordedIn: record, named: name, state)
                throw error
            }
            return record
        }
        (self.state, self.name, self.subvolume, self.place) = (state, name, subvolume, place)
    }

    deinit { Self.remove(recordedIn: record, named: name, state) }

    func place(of folder: TreePath) -> SystemPath {
        place + SystemPath().appending(folder).dropFirst(SystemPath().appending(subvolume).count)
    }

    /// The record stays if the snapshot may, as when its disk is away.
    static func remove(recordedIn record: FileDescriptor, named name: String, _ state: HelperState) {
        guard let place = try? record.content(countMax: 1 << 16) else { return }
        if !place.isEmpty {
            guard let (top, aside) = try? state.openAside(holding: place) else { return }
            do { try aside.removeSubvolume(place.parentAndName.name) } catch {
                guard error.code == ENOENT else { return }
            }
            try? top.removeDirectory(state.asideName)
        }
        state.remove(name)
    }
}
