import QuloudCore
import QuloudHolder

package struct DrainReport: Codable, Sendable, Equatable {
    /// When the node is to be empty; nil when it stays.
    package var leavesAt: Int64?
    /// Chunks that owners have not moved away yet.
    package var needed: Int
    /// Chunks that were deleted now.
    package var removed: Int
}

extension DrainReport {
    init(_ holder: HolderContext, removed: Int) async throws {
        self.init(
            leavesAt: holder.departure.end?.milliseconds,
            needed: try await HoldingSummary.of(holder).chunks[.stored, default: 0], removed: removed)
    }
}
