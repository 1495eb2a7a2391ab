import QuloudCore
import QuloudOwner
import QuloudServices

package struct LogReport: Codable, Sendable, Equatable {
    package var name: String
    /// Numbers given so far.
    package var events: UInt64
    /// Those that only this machine has.
    package var waiting: UInt64
    package var waitsSince: Int64?
    package var batches: UInt64
    /// Events with smaller numbers were let go of; 0 for none.
    package var trimmedBefore: UInt64
}
