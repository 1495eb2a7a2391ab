import QuloudCore
import QuloudServices

package struct OpenedVaultReport: Codable, Sendable, Equatable {
    package var offer: VaultOfferReport
    /// The result of the restore; nil while too few trustees have disclosed their parts of the key.
    package var restore: RestoreReport?
    /// Until when holders have promised to store the fetched data, if the owner renews no leases.
    package var keptUntil: Int64?
}
