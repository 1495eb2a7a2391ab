import QuloudCore
import QuloudOwner

package struct RotateReport: Codable, Sendable, Equatable {
    package var vault: String
    package var reseals: Bool
    /// Snapshots that were re-encrypted.
    package var snapshots: Int
    package var chunks: Int
    /// Chunks that could not be re-encrypted because neither this machine nor any holder returned them.
    package var missingChunks: Int
    package var seconds: Double
    /// Event logs with events that could not be re-encrypted; nil if there are none, or without `--reseal`.
    package var logsLeft: [String]?
}
