import QuloudCore
import QuloudOwner
import QuloudServices

package struct LogReport: Codable, Sendable, Equatable {
    package var name: String
    /// The number of events appended so far, including trimmed ones.
    package var events: UInt64
    /// Events that exist only on this machine.
    package var waiting: UInt64
    package var waitsSince: Int64?
    package var batches: UInt64
    /// Events with lower numbers have been trimmed; 0 if none have.
    package var trimmedBefore: UInt64
}
