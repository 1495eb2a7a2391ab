import QuloudCore
import QuloudOwner
import QuloudServices

package struct TextIndexReport: Codable, Sendable, Equatable {
    package var vault: String
    /// That are in it now, and that were read for it.
    package var files = 0
    package var read = 0
    package var removed = 0

    init(vault: String) { self.vault = vault }
}
