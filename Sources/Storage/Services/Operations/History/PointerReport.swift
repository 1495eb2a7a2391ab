import QuloudCore
import QuloudOwner

package struct PointerReport: Codable, Sendable, Equatable {
    package var name: String
    package var version: UInt64
    package var movedAt: Int64
    /// SHA-256 of the plain bytes.
    package var sha256: String
    /// Of a set's snapshot, the manifest's first chunk.
    package var content: String
    /// Of its entry in the log.
    package var hash: String
    package var entry: UInt64
    /// The hash of the entry that moved it before; nil for the first.
    package var previous: String?

    init?(_ entry: CustodyEntry, _ leaf: CustodyLeaf) {
        guard case .pointerMoved(let pointer) = entry.fact else { return nil }
        (name, version, movedAt) = (pointer.name, pointer.version, entry.at.milliseconds)
        (sha256, content) = (pointer.sha256, pointer.contentName)
        (hash, self.entry) = (leaf.name, leaf.index)
        previous = pointer.previousName
    }
}
