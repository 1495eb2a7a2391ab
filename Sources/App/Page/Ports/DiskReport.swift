/// A mounted local file system.
package struct DiskReport: Encodable, Sendable {
    /// Where it is mounted. For the system's disk, a folder on it that is meant for data.
    package var path: String
    package var fileSystem: String
    package var freeBytes: Int64
    package var totalBytes: Int64
    package var isSystem = false
    /// Its file system is safe for the friends' data, and it is not for the node's own backups.
    package var suitsFriends = false
    /// It has a store, or `stores add` has mounted it for one.
    package var isForBackups = false
    /// It would be lost together with the node's data directory or the files of a backup set.
    package var hasOwnFiles = false
    /// The id of the store in `path`.
    package var store: String?

    package init(path: String, fileSystem: String, freeBytes: Int64, totalBytes: Int64) {
        (self.path, self.fileSystem, self.freeBytes, self.totalBytes) = (path, fileSystem, freeBytes, totalBytes)
    }
}

/// A device that `stores add` could mount, or has mounted.
package struct PluggedDisk: Encodable, Sendable {
    package let device: String
    package let totalBytes: Int64
    /// Empty if it has none.
    package let fileSystem: String
    package var label: String?
    package var model: String?
    package var uuid: String?
    package var mountedOn: String?
    /// The name that `stores add` was given; nil until that has mounted it.
    package var name: String?
    /// Why `stores add` would refuse it.
    package var problem: SetupReport.Problem?

    package init(device: String, totalBytes: Int64, fileSystem: String) {
        (self.device, self.totalBytes, self.fileSystem) = (device, totalBytes, fileSystem)
    }
}

package struct StagingReport: Encodable, Sendable {
    package let path: String
    package let isEmpty: Bool

    package init(path: String, isEmpty: Bool) { (self.path, self.isEmpty) = (path, isEmpty) }
}
