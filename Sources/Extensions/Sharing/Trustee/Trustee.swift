import QuloudCore
import QuloudCrypto
import Synchronization

/// The deeds of this node, read once and kept in memory.
package final class Trustee: Sendable {
    private let keys: NodeKeys
    private let store: any DeedStore
    private let note: @Sendable (Note) -> Void
    private let held = Mutex<[Bytes32: HeldDeed]?>(nil)

    package init(_ keys: NodeKeys, over store: any DeedStore, note: @escaping @Sendable (Note) -> Void) {
        (self.keys, self.store, self.note) = (keys, store, note)
    }

    /// One that is damaged keeps nobody from the others: its owner gives it again.
    package func all() async throws(ChunkIndexError) -> [Bytes32: HeldDeed] {
        if let known = held.withLock(\.self) { return known }
        var read: [Bytes32: HeldDeed] = [:]
        for (name, sealed) in try await store.all() {
            do { read[name] = try HeldDeed(opening: sealed, as: name, by: keys) } catch {
                note(
                    Note(
                        .deedDamaged, subject: name.hex,
                        "cannot read this node's part of another member's vault key: \(error)"))
            }
        }
        return held.withLock { held in
            // Somebody else may have read and changed them meanwhile.
            let known = held ?? read
            held = known
            return known
        }
    }

    /// One change of the same deed after the other.
    func keep(_ deed: HeldDeed?, as name: Bytes32) async throws {
        _ = try await all()
        try await store.keep(try deed?.sealed(by: keys), as: name)
        held.withLock { $0?[name] = deed }
    }
}
