import QuloudCore
import QuloudOwner

package struct VaultReport: Codable, Sendable, Equatable {
    package var name: String
    package var epochs: Int
    /// When the vault's newest keys were created.
    package var begunAt: Int64
    /// How many trustees are needed to disclose the key; 0 if the vault has none.
    package var needed = 0
    /// The trustees' names or ids.
    package var trustees: [String] = []
    package var readers: [EntitlementReport] = []
}
