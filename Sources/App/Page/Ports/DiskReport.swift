/// A mounted local file system.
package struct DiskReport: Encodable, Sendable {
    /// Where it is mounted. For the system's disk, a folder on it that is meant for data.
    package var path: String
    package var fileSystem: String
    package var freeBytes: Int64
    package var totalBytes: Int64
    package var isSystem = false
    /// Its file system is safe for the friends' data.
    package var suitsFriends = false

    package init(path: String, fileSystem: String, freeBytes: Int64, totalBytes: Int64) {
        (self.path, self.fileSystem, self.freeBytes, self.totalBytes) = (path, fileSystem, freeBytes, totalBytes)
    }
}

package struct StagingReport: Encodable, Sendable {
    package let path: String
    package let isEmpty: Bool

    package init(path: String, isEmpty: Bool) { (self.path, self.isEmpty) = (path, isEmpty) }
}
