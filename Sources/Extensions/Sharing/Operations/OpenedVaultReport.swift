import QuloudCore
import QuloudServices

package struct OpenedVaultReport: Codable, Sendable, Equatable {
    package var offer: VaultOfferReport
    /// nil while too few trustees give their parts.
    package var restore: RestoreReport?
    /// Until when holders have promised to store what was fetched, if the owner renews nothing.
    package var keptUntil: Int64?
}
