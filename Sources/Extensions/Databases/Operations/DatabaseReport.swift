import QuloudCore
import QuloudServices

package struct DatabaseReport: Codable, Sendable, Equatable {
    /// The database's original path.
    package var path: RawText
    /// The backup set of the newest snapshot that contains it; empty if there is no set.
    package var set: String
    package var snapshot: String
    package var takenAt: Int64
    package var bytes: Int64
    /// The SHA-256 of the saved copy.
    package var sha256: String
    /// When it was last drilled; nil if never.
    package var drilledAt: Int64?
    /// Why the last drill failed; nil if it passed.
    package var problem: String?
}
