import QuloudCore

/// Whether one entitled person could obtain the key to a vault now.
package struct KeyAccess: Codable, Sendable, Equatable {
    package var vault: String
    package var person: String
    package var needed: Int
    /// Trustees that have confirmed the current policy and their part of the key, and have not been offline since.
    package var available: Int
    package var isObtainable: Bool
    /// Why the key cannot be obtained; nil if it can.
    package var problem: String?

    package init(vault: String, person: String, needed: Int, available: Int, problem: String?) {
        (self.vault, self.person, self.needed, self.available) = (vault, person, needed, available)
        (isObtainable, self.problem) = (problem == nil, problem)
    }
}
