import QuloudCore
import QuloudOwner
import QuloudServices

package struct PassagesReport: Codable, Sendable, Equatable {
    package struct Found: Codable, Sendable, Equatable {
        package var path: String
        package var text: String
    }
    package var question: String
    /// Matching passages, best first.
    package var passages: [Found]
}
