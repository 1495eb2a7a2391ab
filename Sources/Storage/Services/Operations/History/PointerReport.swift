import QuloudCore
import QuloudOwner

package struct PointerReport: Codable, Sendable, Equatable {
    package var name: String
    package var version: UInt64
    package var movedAt: Int64
    /// The SHA-256 of the unencrypted content.
    package var sha256: String
    /// For a set's snapshot, the id of the manifest's root chunk.
    package var content: String
    /// The hash of the pointer's entry in the custody log.
    package var hash: String
    package var entry: UInt64
    /// The hash of the pointer's previous entry; nil for the first version.
    package var previous: String?

    init?(_ entry: CustodyEntry, _ leaf: CustodyLeaf) {
        guard case .pointerMoved(let pointer) = entry.fact else { return nil }
        (name, version, movedAt) = (pointer.name, pointer.version, entry.at.milliseconds)
        (sha256, content) = (pointer.sha256, pointer.contentName)
        (hash, self.entry) = (leaf.name, leaf.index)
        previous = pointer.previousName
    }
}
