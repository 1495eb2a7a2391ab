import QuloudCore
import QuloudOwner
import QuloudServices

package struct LogProofReport: Codable, Sendable, Equatable {
    /// The contents of the proof file.
    package var text: String
    /// The number of witnesses whose cosignatures it contains.
    package var witnesses: Int
}
