import QuloudCore

package struct KeyRequestReport: Codable, Sendable, Equatable {
    package var id: String
    package var vault: String
    package var person: String
    package var askedAt: Int64
    /// When the person gets the key if nobody says no; nil while too few trustees were asked.
    package var readyAt: Int64?
    /// Trustees that say that they gave their parts.
    package var given: Int
    /// Too few of them for a key: it can still be refused.
    package var isOpen: Bool

    package init(
        id: String, vault: String, person: String, askedAt: Int64, readyAt: Int64?, given: Int, isOpen: Bool
    ) {
        (self.id, self.vault, self.person) = (id, vault, person)
        (self.askedAt, self.readyAt, self.given, self.isOpen) = (askedAt, readyAt, given, isOpen)
    }
}
