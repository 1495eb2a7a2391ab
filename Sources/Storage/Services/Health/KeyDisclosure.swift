import QuloudCore

/// The fact that enough trustees gave a person their parts to open a vault.
package struct KeyDisclosure: Codable, Sendable, Equatable {
    /// Of the entitlement.
    package var id: String
    package var vault: String
    package var person: String
    /// When the last needed part was given.
    package var at: Int64
    /// The entitlement has a waiting period, so it is meant for emergencies and not for everyday reading.
    package var isDelayed: Bool

    /// `nil` if fewer parts were given than are needed.
    package init?(_ entitlement: Entitlement, of record: TrustRecord, parts: [NodeID: Timestamp]) {
        guard let last = parts.values.sorted().dropFirst(max(record.needed - 1, 0)).first else { return nil }
        (id, vault, person) = (entitlement.id.hex, record.vault, entitlement.name)
        (at, isDelayed) = (last.milliseconds, entitlement.delay > .zero)
    }
}
