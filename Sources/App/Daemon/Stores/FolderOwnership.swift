import Glibc
import QuloudCore
import QuloudSystem

/// The service's user has another number on each machine, so root's command hands a disk's folder over to this one's.
enum FolderOwnership {
    private static let pool = BlockingPool(label: "quloud.disk", width: 1)

    static func take(_ path: String) async throws { try await give(path, to: geteuid(), group: getegid()) }

    static func give(_ path: String, to user: UInt32, group: UInt32) async throws {
        guard ProcessUser.hasRightsOfRoot || ProcessUser.isRoot, let previous = ProcessUser.owner(of: path),
            previous != user
        else { return }
        do {
            try await pool.run {
                let folder = try FileDescriptor.open(Array(path.utf8), O_RDONLY | O_DIRECTORY | O_NOFOLLOW)
                // As NTFS is usually mounted.
                if try folder.status().permissions & 0o002 == 0 {
                    try handOver(folder, from: previous, to: (user, group))
                }
            }
        } catch {
            throw Failure(
                .failed, "cannot change the owner of \(path) to the node's user: \(error)",
                hint: WriteAdvice.ifOwnerless(path) ?? "mount the disk read-write")
        }
    }

    /// Follows no link and touches only what `previous` owns. A folder comes last, so an interrupted run is resumed.
    private static func handOver(_ folder: FileDescriptor, from previous: UInt32, to new: (user: UInt32, group: UInt32))
        throws
    {
        for name in try folder.names() {
            let status = try folder.status(of: name)
            guard status.user == previous, status.kind == .file || status.kind == .directory else { continue }
            let entry = try folder.open(name, O_RDONLY | O_NOFOLLOW | O_NONBLOCK)
            guard try entry.status().user == previous else { continue }
            if status.kind == .directory {
                try handOver(entry, from: previous, to: new)
            } else {
                try entry.setOwner(user: new.user, group: new.group)
            }
        }
        try folder.setOwner(user: new.user, group: new.group)
    }
}
