import QuloudCore
import QuloudOwner
import QuloudServices

package struct LogVerifyReport: Codable, Sendable, Equatable {
    package var log: String
    /// Events in batches that the custody log records.
    package var events: UInt64
    package var batches: UInt64
    /// Batches that were fetched from holders.
    package var fetchedBatches: Int
    /// Events that exist only on this machine so far.
    package var waiting: Int
    /// The number of entries in the custody log.
    package var entries: UInt64
    /// The root hash of the custody log.
    package var root: String
    /// Peers that cosigned the custody log within the last day.
    package var witnesses: Int
    /// The most entries that a witness has cosigned.
    package var cosigned: Int
    /// The key that signs the custody log, for `quloud log check --owner`.
    package var owner: String
    /// The number of damaged or modified places.
    package var damaged: Int
    /// Descriptions of the first of them.
    package var damages: [String]
    package var seconds: Double
}
