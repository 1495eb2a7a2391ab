import QuloudCore
import QuloudFiles
import QuloudNATS
import QuloudServices
import QuloudSystem

/// A holder of its own on a disk that is to be carried to where its chunks shall stay.
package struct DiskNode: Sendable {
    private let directory: DataDirectory

    /// - Parameter folder: absolute; the node lies in a folder of it.
    package init(folder: String) { directory = DataDirectory(path: folder + "/quloud") }

    /// The configuration of the node on the disk, which is made where there is none. It meets the node of `configuration` at the same
    /// broker.
    package func prepare(besides configuration: Configuration) async throws -> Configuration {
        var disk = Configuration()
        disk.node.dataDirectory = directory.path
        disk.node.label = "disk"
        disk.owner.enabled = false
        disk.holder.capacity = 1 << 60
        disk.holder.blobDirectory = directory.path + "/blobs"
        disk.holder.allowUnsafeFilesystem = configuration.holder.allowUnsafeFilesystem
        disk.fabric = configuration.fabric
        if configuration.fabric.broker == .embedded {
            try disk.fabric.enterBroker(of: configuration)
        }
        if !directory.hasNode {
            _ = try await QuloudNode.initialise(
                disk, overriding: [], configurationFile: directory.path + "/node.toml", force: true)
        }
        return disk
    }

    /// What it kept, for another node to take over.
    func open() async throws -> ForeignStore {
        guard directory.hasNode else {
            throw Failure(
                .notFound, "there is nothing in \(directory.path) that quloud export made",
                hint: "name the folder that it was given")
        }
        let lock = try DirectoryLock(Array(directory.path.utf8))
        do {
            let keys = try NodeKeys(secret: SecretFile.node.read(directory.nodeKey))
            let blobs = try await FileBlobStore.open(Array((directory.path + "/blobs").utf8))
            return ForeignStore(keys: keys, blobs: blobs) { lock.close() }
        } catch {
            lock.close()
            throw error
        }
    }
}
