import QuloudCore

/// What running own stores takes from the machine.
package struct StorePorts: Sendable {
    /// Touches nothing before its first call.
    let medium: @Sendable (StoreSite) throws -> any StoreMedium
    let openIndex: @Sendable (NodeID) async throws -> StoreIndex
    /// Deletes the indexes of all other stores.
    let keepIndexes: @Sendable (Set<NodeID>) async -> Void
    /// Whether a folder is on a disk that it would have to protect.
    let sharesDisk: @Sendable (StoreSite) async -> Bool
    /// Those of the folders that would be lost with a store's disk; nil if that could not be found out.
    package var foldersOnDisk: @Sendable (StoreSite, [String]) async -> Set<String>? = { _, _ in nil }
    /// The file system of a disk; nil if it did not respond.
    package var volume: @Sendable (StoreSite) async -> DiskVolume? = { _ in nil }
    /// Where the file system with a UUID is mounted; nil if it is not plugged in. Touches no disk.
    package var mountPoints: @Sendable (String) async -> [String]? = { _ in nil }
    /// Returns once the disk may be unplugged. Does nothing for a disk that its owner mounts.
    package var unmount: @Sendable (StoreSite) async throws -> Void = { _ in }

    package init(
        medium: @escaping @Sendable (StoreSite) throws -> any StoreMedium,
        openIndex: @escaping @Sendable (NodeID) async throws -> StoreIndex,
        keepIndexes: @escaping @Sendable (Set<NodeID>) async -> Void,
        sharesDisk: @escaping @Sendable (StoreSite) async -> Bool
    ) {
        self.medium = medium
        self.openIndex = openIndex
        self.keepIndexes = keepIndexes
        self.sharesDisk = sharesDisk
    }
}
