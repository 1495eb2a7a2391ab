import QuloudCore
import QuloudOwner

package struct VaultReport: Codable, Sendable, Equatable {
    package var name: String
    package var epochs: Int
    /// When its newest keys were made.
    package var begunAt: Int64
    /// How many trustees open it together; 0 where others have no key to it.
    package var needed = 0
    /// Names of friends, or ids.
    package var trustees: [String] = []
    package var readers: [EntitlementReport] = []

    init(name: String, epochs: Int, begunAt: Int64) {
        (self.name, self.epochs, self.begunAt) = (name, epochs, begunAt)
    }
}
