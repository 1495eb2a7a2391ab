import QuloudCore
import Synchronization

/// Whether this node is leaving: then it takes nothing new, tells owners so, and lets go of whatever they have elsewhere.
package final class Departure: Sendable {
    private let state: Mutex<Timestamp?>
    private let keep: @Sendable (Timestamp?) throws -> Void

    /// - Parameters:
    ///   - end: as it was kept; `nil` for a node that stays.
    ///   - keep: makes a change durable.
    package init(_ end: Timestamp? = nil, keep: @escaping @Sendable (Timestamp?) throws -> Void = { _ in }) {
        state = Mutex(end)
        self.keep = keep
    }

    /// When the node would like to be empty; `nil` while it stays.
    package var end: Timestamp? { state.withLock { $0 } }

    /// - Parameter end: `nil` to stay after all.
    package func set(_ end: Timestamp?) throws {
        try keep(end)
        state.withLock { $0 = end }
    }
}
