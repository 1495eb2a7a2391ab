import QuloudCore
import QuloudOwner
import QuloudServices

package struct LogAppendReport: Codable, Sendable, Equatable {
    package var log: String
    /// The number of the first appended event.
    package var first: UInt64
    /// The number of the last appended event.
    package var last: UInt64
    /// The batch that contains the last event; nil until it is uploaded and recorded in the custody log.
    package var batch: UInt64?
    /// The Merkle root of that batch.
    package var root: String?

    package init(log: String, first: UInt64, last: UInt64) { (self.log, self.first, self.last) = (log, first, last) }
}
