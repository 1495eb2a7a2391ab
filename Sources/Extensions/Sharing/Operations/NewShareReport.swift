import QuloudCore
import QuloudOwner
import QuloudServices

/// Holds what opens the share.
package struct NewShareReport: Codable, Sendable, Equatable {
    package var share: ShareReport
    /// The share code; nil if the share is for one person's contact card.
    package var words: [String]?
    /// The share code, encrypted to that contact card.
    package var sealed: String?
    /// The verification words of that contact card.
    package var cardWords: [String]?
    /// What is wrong with the shared part of the snapshot; nil if nothing is.
    package var warnings: [String]?
}
