package import QuloudCore
import QuloudCrypto
import Synchronization

/// An owner's log of numbers, which may be made to lie: it can be set back, and go on in another way.
package final class InMemoryLog: OwnLog {
    private let tree: Mutex<MerkleTree>
    private let keys: Ed25519.KeyPair

    package init(_ keys: Ed25519.KeyPair, _ tree: MerkleTree = MerkleTree()) {
        self.keys = keys
        self.tree = Mutex(tree)
    }

    package func append(_ entries: some Sequence<Int>) {
        tree.withLock { tree in for entry in entries { tree.append(MerkleHash.leaf(Array("\(entry)".utf8))) } }
    }

    /// As it is now: it goes on by itself.
    package func copy() -> InMemoryLog { InMemoryLog(keys, tree.withLock { $0 }) }

    package var size: UInt64 { tree.withLock(\.size) }

    package func newestCheckpoint() async throws -> SignedNote? {
        let (size, root) = tree.withLock { ($0.size, $0.root) }
        return size == 0 ? nil : Checkpoint(of: HeadKey(keys.publicKey), size: size, root: root).signed(by: keys)
    }

    package func hashes(of nodes: [MerkleNode]) async throws -> [Bytes32] {
        tree.withLock { tree in nodes.map { tree.hash(of: $0) } }
    }
}
