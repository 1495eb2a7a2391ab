import QuloudCrypto

/// A database in a snapshot, as it was between two transactions of its writers.
package struct SavedDatabase: Sendable, Equatable {
    /// Relative to the snapshot's base.
    package let path: TreePath
    package let size: Int64
    /// SHA-256 of its bytes, as `sha256sum` tells it.
    package let digest: Bytes32

    /// As people see it.
    package var sha256: String { digest.hex }

    package init(path: TreePath, size: Int64, digest: Bytes32) {
        (self.path, self.size, self.digest) = (path, size, digest)
    }
}
