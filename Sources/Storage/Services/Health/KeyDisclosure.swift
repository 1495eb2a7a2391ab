import QuloudCore

/// The fact that enough trustees gave a person their parts to open a vault.
package struct KeyDisclosure: Codable, Sendable, Equatable {
    /// The id of the entitlement.
    package var id: String
    package var vault: String
    package var person: String
    /// When the last required part of the key was disclosed.
    package var at: Int64
    /// The entitlement has a delay, so it is meant for emergencies rather than everyday access.
    package var isDelayed: Bool

    /// `nil` if fewer parts were given than are needed.
    package init?(_ entitlement: Entitlement, of record: TrustRecord, parts: [NodeID: Timestamp]) {
        guard let last = parts.values.sorted().dropFirst(max(record.needed - 1, 0)).first else { return nil }
        (id, vault, person) = (entitlement.id.hex, record.vault, entitlement.name)
        (at, isDelayed) = (last.milliseconds, entitlement.delay > .zero)
    }
}
