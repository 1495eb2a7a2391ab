import QuloudCore
import QuloudHolder

package struct HoldingsReport: Codable, Sendable, Equatable {
    package struct Kept: Codable, Sendable, Equatable {
        package var chunks: Int
        package var bytes: Int64
    }
    package var stored: Kept
    /// Let go by their owners, and not deleted yet.
    package var trashed: Kept
    package var damaged: Kept
    package var missing: Int
    /// Backups that they came with.
    package var runs: Int
    package var oldestAt: Int64?
    package var newestAt: Int64?
    package var firstLeaseEndsAt: Int64?
    package var lastLeaseEndsAt: Int64?
    /// Since the node started.
    package var proved: Int
    package var retrieved: Int
    package var lastProvedAt: Int64?
    /// When the node is to be empty; nil when it stays.
    package var leavesAt: Int64?
    package var capacityBytes: Int64
    package var freeBytes: Int64
    package var members: [HeldMember] = []
}
