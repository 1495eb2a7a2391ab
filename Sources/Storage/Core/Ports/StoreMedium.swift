/// What a bucket does with objects, as far as requests can show it.
package struct BucketTraits: Codable, Sendable, Equatable {
    /// Deleting an object frees nothing by itself.
    package var isVersioned = false
    /// A lifecycle rule removes old versions; nil if the service does not say.
    package var expiresOldVersions: Bool?
    /// A lifecycle rule deletes or archives current objects.
    package var expiresObjects = false
    /// The service refused to delete a locked version.
    package var isLockProven = false
    /// What the node could not find out. The other fields say nothing about it.
    package var unknown: [Unknown] = []

    package enum Unknown: String, Codable, Sendable, CaseIterable {
        /// The lifecycle rules cannot be read.
        case lifecycle
        /// A lifecycle rule has an action or a storage class that the node does not know.
        case ruleEffect = "rule_effect"
        /// An old version cannot be read.
        case oldVersions = "old_versions"
        /// The lock of an object cannot be read.
        case retention
        /// The versions in a locked bucket cannot be listed.
        case versionList = "version_list"
    }

    package init() {}
}

/// How long a medium may go without progress.
package enum MediumDeadline {
    package static let busy: Duration = .seconds(3)
    /// A disk spins up within half of this.
    package static let unresponsive: Duration = .seconds(60)
}

/// The disk or bucket of an own store: packs, and a few small files beside them. Calls throw `.absent` while it is not there.
/// They wait while it is busy, and throw `.absent` with the cause `.unresponsive` at its deadline.
package protocol StoreMedium: Sendable {
    /// It never appends, so a file that was confirmed is never written to again.
    var blobs: any BlobStore { get }
    /// Why calls are waiting or were given up, with the cause `.busy` or `.unresponsive`; nil while it answers.
    var delay: Latest<BlobStoreError?> { get }

    /// Which store is there now; nil for none, as in an empty mount point. It is cheap, and lets a disk sleep.
    func identity() async throws(BlobStoreError) -> NodeID?
    /// Names the file system that is in the store's place now, and never another one; nil if nothing can tell it apart.
    func fileSystemID() async throws(BlobStoreError) -> String?
    /// Why this process may not write there; nil if it may.
    func writeObstacle() async -> String?
    /// Throws unless a new store can be made there.
    func requireEmpty() async throws(BlobStoreError)
    /// Writes the key file, and then the marker, which replaces any other.
    func create(_ id: NodeID, keyFile: [UInt8]) async throws(BlobStoreError)
    /// Nil for a bucket.
    func room() async throws(BlobStoreError) -> DiskRoom?

    /// Nil if there is no such file.
    func read(_ name: String) async throws(BlobStoreError) -> [UInt8]?
    /// Durable on return.
    func write(_ bytes: [UInt8], as name: String) async throws(BlobStoreError)
    func remove(_ name: String) async throws(BlobStoreError)
    func names(in folder: String) async throws(BlobStoreError) -> [String]

    /// Closes what has not been used since the last call, so that a disk can be unmounted. True if nothing is open.
    func rest() -> Bool
    /// Fails every later call.
    func close()
}

package protocol BucketMedium: StoreMedium {
    /// Writes, reads and deletes a small object to find out.
    func traits() async throws(BlobStoreError) -> BucketTraits
    /// Extends the lock of every object, one request each. Returns the date up to which all are locked.
    func extendLocks() async throws(BlobStoreError) -> Timestamp
}
