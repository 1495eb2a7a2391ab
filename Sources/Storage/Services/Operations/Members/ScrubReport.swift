import QuloudCore
import QuloudHolder

package struct ScrubReport: Codable, Sendable, Equatable {
    package var chunks: Int
    /// Chunks newly found to be damaged or missing.
    package var damaged: Int
    package var seconds: Double
}
