import QuloudCore
import QuloudHolder

package struct ScrubReport: Codable, Sendable, Equatable {
    package var chunks: Int
    /// Found damaged or gone now.
    package var damaged: Int
    package var seconds: Double
}
