import QuloudCore
import QuloudOwner
import QuloudServices

package struct TextIndexReport: Codable, Sendable, Equatable {
    package var vault: String
    /// Files that are in the index now.
    package var files = 0
    /// Files that this run had to read.
    package var read = 0
    package var removed = 0

    init(vault: String) { self.vault = vault }
}
