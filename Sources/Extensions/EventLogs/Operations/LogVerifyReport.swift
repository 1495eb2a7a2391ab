import QuloudCore
import QuloudOwner
import QuloudServices

package struct LogVerifyReport: Codable, Sendable, Equatable {
    package var log: String
    /// In batches that the custody log names.
    package var events: UInt64
    package var batches: UInt64
    /// Those that holders gave back.
    package var fetchedBatches: Int
    /// Events that only this machine vouches for yet.
    package var waiting: Int
    /// Of the custody log, and what its tree hashes to.
    package var entries: UInt64
    package var root: String
    /// Friends' nodes that signed the custody log within a day, and how many of its entries at most.
    package var witnesses: Int
    package var cosigned: Int
    /// The key that signs it, for `quloud log check --owner`.
    package var owner: String
    /// Places that are not as they were written, and the first of them in words.
    package var damaged: Int
    package var damages: [String]
    package var seconds: Double
}
