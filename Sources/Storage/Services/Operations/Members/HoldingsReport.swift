import QuloudCore
import QuloudHolder

package struct HoldingsReport: Codable, Sendable, Equatable {
    package struct Kept: Codable, Sendable, Equatable {
        package var chunks: Int
        package var bytes: Int64
    }
    package var stored: Kept
    /// Chunks that their owners have released, and that have not been deleted yet.
    package var trashed: Kept
    package var damaged: Kept
    package var missing: Int
    /// The number of backup runs that the chunks came from.
    package var runs: Int
    package var oldestAt: Int64?
    package var newestAt: Int64?
    package var firstLeaseEndsAt: Int64?
    package var lastLeaseEndsAt: Int64?
    /// Chunks proved in audits since the daemon started.
    package var proved: Int
    package var retrieved: Int
    package var lastProvedAt: Int64?
    /// The deadline of a drain; nil if the node is not being drained.
    package var leavesAt: Int64?
    package var capacityBytes: Int64
    package var freeBytes: Int64
    package var members: [HeldMember] = []
    /// The key with which this node cosigns custody logs, for `quloud log check --witness`; nil if it is no witness.
    package var witnessKey: String?
    /// The separate store for strangers; nil if they get no space here.
    package var strangers: StrangerStatus.Offer?
}
