import QuloudCore
import QuloudOwner

package struct RotateReport: Codable, Sendable, Equatable {
    package var vault: String
    package var reseals: Bool
    /// What was moved.
    package var snapshots: Int
    package var chunks: Int
    /// What could not be moved: nobody has it any more.
    package var missingChunks: Int
    package var seconds: Double
}
