import QuloudCore
import QuloudOwner
import QuloudServices

package struct ContactReport: Codable, Sendable, Equatable {
    package var name: String
    package var card: String
    /// For people to compare.
    package var words: [String]
}
