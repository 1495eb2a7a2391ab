import QuloudCore

/// Whether one entitled person could obtain the key to a vault now.
package struct KeyAccess: Codable, Sendable, Equatable {
    package var vault: String
    package var person: String
    package var needed: Int
    /// Trustees that confirmed the current deed and their part, and have not been unresponsive since.
    package var available: Int
    package var isObtainable: Bool
    /// Why not; `nil` if the key is obtainable.
    package var problem: String?

    package init(vault: String, person: String, needed: Int, available: Int, problem: String?) {
        (self.vault, self.person, self.needed, self.available) = (vault, person, needed, available)
        (isObtainable, self.problem) = (problem == nil, problem)
    }
}
