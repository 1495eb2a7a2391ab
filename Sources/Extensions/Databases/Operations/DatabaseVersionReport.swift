import QuloudCore
import QuloudServices

/// What snapshots that follow each other have of a database.
package struct DatabaseVersionReport: Codable, Sendable, Equatable {
    package var path: RawText
    /// When the first and the last of the snapshots were made.
    package var firstAt: Int64
    package var lastAt: Int64
    package var bytes: Int64
    package var sha256: String
    /// The last one.
    package var snapshot: String
    package var snapshots: Int
}
