import QuloudCore
import QuloudOwner
import QuloudServices

package struct LogProofReport: Codable, Sendable, Equatable {
    /// Of the file.
    package var text: String
}
