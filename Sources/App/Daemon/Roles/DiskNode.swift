import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudHolder
import QuloudRuntime
import QuloudSQLite
import QuloudServices
import QuloudSystem

/// A holder of its own on a disk that is to be carried to where its chunks shall stay.
package struct DiskNode: Sendable {
    let directory: DataDirectory

    /// - Parameter folder: absolute; the node lies in a folder of it.
    package init(folder: String) { directory = DataDirectory(path: folder + "/quloud") }

    /// See `FolderOwnership`.
    package func takeOwnership() async throws {
        try await requireNoOtherNode()
        if isThere { try await FolderOwnership.take(directory.path) }
    }

    /// Opens the holder for an export by `member`.
    func openForExport(
        by member: NodeID, besides configuration: Configuration, note: @escaping @Sendable (Note) -> Void
    ) async throws -> (ExportDisk, close: @Sendable () async -> Void) {
        let lock = try await lock(for: "export")
        let keys = try directory.nodeKeys()
        let disk = self.configuration(besides: configuration)
        let queues = LocalQueues(member: member, time: SystemTime())
        let opening = IndexOpening(directory: directory, log: note)
        let role = try await HolderRole.open(disk.holder, opening, keys: keys, logger: .silent) { index, medium in
            HolderContext(
                keys: keys, index: index, heads: medium.heads, blobs: medium.blobs, fabric: queues, time: SystemTime(),
                entropy: SystemEntropy(), settings: HolderSettings(disk), isOwn: { _ in false }, note: note)
        }
        role.host.start { await AcceptChunks(role.context).run() }
        let close: @Sendable () async -> Void = {
            await role.host.close()
            lock.close()
        }
        return (ExportDisk(role.context, over: queues), close)
    }

    /// What it kept, for another node to take over.
    func open() async throws -> ForeignStore {
        let lock = try await lock(for: "import")
        let keys = try directory.nodeKeys()
        let blobs = try await FileBlobStore.open(Array((directory.path + "/blobs").utf8))
        return ForeignStore(keys: keys, blobs: blobs) { lock.close() }
    }

    var isThere: Bool { ProcessUser.owner(of: directory.nodeKey) != nil }

    private func lock(for command: String) async throws -> DirectoryLock {
        try await requireNoOtherNode()
        guard isThere else {
            throw Failure(
                .notFound, "no export found in \(directory.path)",
                hint: "specify the folder that was passed to `quloud export`")
        }
        do throws(DirectoryLockError) {
            return try DirectoryLock(Array(directory.path.utf8))
        } catch {
            guard case .failed(let reason) = error else { throw error }
            throw Failure(
                .failed, reason,
                hint:
                    "the node needs write access: mount the disk read-write and outside /home, then run "
                    + "`sudo quloud \(command)` again"
            )
        }
    }

    func configuration(besides configuration: Configuration) -> Configuration {
        var disk = Configuration()
        disk.node.dataDirectory = directory.path
        disk.node.label = "disk"
        disk.owner.enabled = false
        disk.holder.capacity = 1 << 60
        // Nothing else runs on it.
        disk.holder.reserveFree = 64 << 20
        disk.holder.blobDirectory = directory.path + "/blobs"
        disk.holder.allowUnsafeFilesystem = configuration.holder.allowUnsafeFilesystem
        return disk
    }
}
