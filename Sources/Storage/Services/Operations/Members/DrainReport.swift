import QuloudCore
import QuloudHolder

package struct DrainReport: Codable, Sendable, Equatable {
    /// The deadline of the drain; nil if the node is not being drained.
    package var leavesAt: Int64?
    /// Chunks that their owners have not moved yet.
    package var needed: Int
    /// Chunks that this command deleted.
    package var removed: Int
}

extension DrainReport {
    init(_ holder: HolderContext, removed: Int) async throws {
        self.init(
            leavesAt: holder.departure.end?.milliseconds,
            needed: try await HoldingSummary.of(holder).chunks[.stored, default: 0], removed: removed)
    }
}
