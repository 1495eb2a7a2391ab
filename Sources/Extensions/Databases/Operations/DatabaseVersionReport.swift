import QuloudCore
import QuloudServices

/// What snapshots that follow each other have of a database.
package struct DatabaseVersionReport: Codable, Sendable, Equatable {
    package var path: RawText
    /// When the first snapshot with this version was made.
    package var firstAt: Int64
    /// When the last snapshot with this version was made.
    package var lastAt: Int64
    package var bytes: Int64
    package var sha256: String
    /// The last snapshot with this version.
    package var snapshot: String
    package var snapshots: Int
}
