package import QuloudCore
import Synchronization

package final class InMemoryRepairStore: RepairStore {
    private let records = Mutex<[String: [UInt8]]>([:])

    package init() {}

    package func read(_ name: String) throws(ChunkIndexError) -> [UInt8]? { records.withLock { $0[name] } }
    package func write(_ bytes: [UInt8]?, as name: String) { records.withLock { $0[name] = bytes } }
}
