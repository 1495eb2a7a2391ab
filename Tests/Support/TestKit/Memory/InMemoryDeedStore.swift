package import QuloudCore
import QuloudCrypto
import QuloudSharing
import Synchronization

/// Deeds of a trustee, forgotten with the process.
package final class InMemoryDeedStore: DeedStore {
    private let deeds = Mutex<[Bytes32: [UInt8]]>([:])

    package init() {}

    package func all() async throws(ChunkIndexError) -> [Bytes32: [UInt8]] { deeds.withLock(\.self) }

    package func keep(_ deed: [UInt8]?, as name: Bytes32) async throws(ChunkIndexError) {
        deeds.withLock { $0[name] = deed }
    }
}
