import QuloudCore
import QuloudOwner
import QuloudServices

package struct LogAppendReport: Codable, Sendable, Equatable {
    package var log: String
    /// The numbers of the events.
    package var first: UInt64
    package var last: UInt64
    /// The batch that the last of them is in, and the root of its tree: known once it is at holders and in the history.
    package var batch: UInt64?
    package var root: String?

    package init(log: String, first: UInt64, last: UInt64) { (self.log, self.first, self.last) = (log, first, last) }
}
