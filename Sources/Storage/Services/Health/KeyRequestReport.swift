import QuloudCore

package struct KeyRequestReport: Codable, Sendable, Equatable {
    package var id: String
    package var vault: String
    package var person: String
    package var askedAt: Int64
    /// When the reader gets the key unless you veto; nil while too few trustees have been asked.
    package var readyAt: Int64?
    /// Trustees that report having disclosed their parts.
    package var given: Int
    /// Too few parts have been disclosed to form the key, so a veto is still possible.
    package var isOpen: Bool

    package init(
        id: String, vault: String, person: String, askedAt: Int64, readyAt: Int64?, given: Int, isOpen: Bool
    ) {
        (self.id, self.vault, self.person) = (id, vault, person)
        (self.askedAt, self.readyAt, self.given, self.isOpen) = (askedAt, readyAt, given, isOpen)
    }
}
