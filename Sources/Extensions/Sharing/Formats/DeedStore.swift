import QuloudCore
import QuloudCrypto

/// Where a trustee keeps its deeds, each sealed and under a name of its own. They are few; an owner may be dead, and nobody else has them.
package protocol DeedStore: Sendable {
    /// All that are there. One that cannot be read is an error: parts of keys must not be forgotten in silence.
    func all() async throws(ChunkIndexError) -> [Bytes32: [UInt8]]
    /// Takes the place of what is there; `nil` removes it. Durable on return, and all or nothing.
    func keep(_ deed: [UInt8]?, as name: Bytes32) async throws(ChunkIndexError)
}
