import QuloudCore
import QuloudHolder

package struct ScrubReport: Codable, Sendable, Equatable {
    package var chunks: Int
    /// Chunks newly found to be damaged or missing.
    package var damaged: Int
    /// All that are damaged or missing now, including those that an audit or an earlier scrub found.
    package var totalDamaged: Int
    package var seconds: Double
}
