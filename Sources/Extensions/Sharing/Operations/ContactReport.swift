import QuloudCore
import QuloudOwner
import QuloudServices

package struct ContactReport: Codable, Sendable, Equatable {
    package var name: String
    package var card: String
    /// The card's verification words.
    package var words: [String]
}
