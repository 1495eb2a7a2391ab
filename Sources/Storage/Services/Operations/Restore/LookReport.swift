import FoundationEssentials
import QuloudCore
import QuloudOwner

package struct LookReport: Codable, Sendable, Equatable {
    /// Its whole id.
    package var snapshot: String
    package var entry: EntryReport
}
