import QuloudCore

/// The trustees that held a vault's deed and their part of its key when the owner last asked.
package struct TrusteeConfirmation: Sendable, Equatable {
    /// Hash of the deed, in hexadecimal.
    package let deed: String
    package let trustees: Set<NodeID>
    package let at: Timestamp
    /// The holders that confirmed the pointer which leads the deed's key to the vault's list of snapshots.
    package var pointerKeepers: Set<NodeID>
}
