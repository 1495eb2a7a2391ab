import QuloudCore
import QuloudServices

package struct DatabaseReport: Codable, Sendable, Equatable {
    /// Where it lies on its machine.
    package var path: RawText
    /// The backup set of the newest snapshot that has it; empty for none.
    package var set: String
    package var snapshot: String
    package var takenAt: Int64
    package var bytes: Int64
    /// Of the copy.
    package var sha256: String
    /// When it was last restored for a trial; nil for never.
    package var drilledAt: Int64?
    /// Why it did not come back then; nil when it did.
    package var problem: String?
}
