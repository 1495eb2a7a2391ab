import QuloudCore
import QuloudOwner

/// What can be done with a holder, disk or bucket now.
package struct DestinationStatus: Codable, Sendable, Equatable {
    package var state: DestinationState
    /// Why it is in that state, if more is known.
    package var cause: String?
    /// When the state began, if this node saw it begin.
    package var since: Int64?

    /// Nil if this process knows nothing of it yet.
    init?(_ record: DestinationRecord) {
        guard record.reachability.value != .unchecked || record.state != .ready else { return nil }
        (state, cause, since) = (record.state, record.cause?.message, record.since?.milliseconds)
    }
}
