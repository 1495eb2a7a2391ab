package struct CatalogError: Error, Sendable, Equatable, CustomStringConvertible {
    package enum Kind: Sendable, Equatable { case damaged, foreign, newerFormat, locked, full, failed }
    package let kind: Kind
    package let description: String
    package init(_ kind: Kind, _ description: String) {
        self.kind = kind
        self.description = description
    }
}

/// The owner's own database.
///
/// - Durable: when a call that changes something returns, the change survives a power cut. One call is one transaction.
/// - Idempotent: every call may be repeated with the same arguments.
/// - A failed or cancelled call changes nothing. Order of results is stated where it matters; pages are bounded by `limit`.
package typealias OwnerCatalog = ChunkCatalog & ReplicaCatalog & ReleaseCatalog & SnapshotCatalog & FileCache
    & RecordCatalog & LayoutCatalog & CustodyCatalog & WitnessCatalog & ObservationCatalog
