import QuloudCore
import QuloudOwner

/// Somebody who may have the key to a vault.
package struct EntitlementReport: Codable, Sendable, Equatable {
    package var id: String
    package var vault: String
    package var person: String
    package var from: Int64
    /// When the access ends; nil if it does not.
    package var until: Int64?
    package var delaySeconds: Double
    package var isTransferable: Bool
    /// True if the person may only run jobs, and never gets the key.
    package var isJobsOnly: Bool?

    package init(_ entitlement: Entitlement, to vault: String) {
        (id, self.vault, person) = (entitlement.id.hex, vault, entitlement.name)
        (from, until) = (entitlement.from.milliseconds, entitlement.until?.milliseconds)
        (delaySeconds, isTransferable) = (entitlement.delay.inSeconds, entitlement.isTransferable)
        isJobsOnly = entitlement.isJobsOnly ? true : nil
    }
}
