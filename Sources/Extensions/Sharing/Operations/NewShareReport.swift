import QuloudCore
import QuloudOwner
import QuloudServices

/// Holds what opens the share.
package struct NewShareReport: Codable, Sendable, Equatable {
    package var share: ShareReport
    /// For whoever has them; nil when it is for one person's card.
    package var words: [String]?
    /// A line for that person.
    package var sealed: String?
    /// Of that person's card, to compare.
    package var cardWords: [String]?
}
