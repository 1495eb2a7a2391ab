package import QuloudCore
import Synchronization

package final class InMemoryRepairStore: RepairStore {
    private let records = Mutex<[String: [UInt8]]>([:])

    package init() {}

    package var names: [String] { records.withLock { $0.keys.sorted() } }
    package func read(_ name: String) -> [UInt8]? { records.withLock { $0[name] } }
    package func write(_ bytes: [UInt8]?, as name: String) { records.withLock { $0[name] = bytes } }
}
