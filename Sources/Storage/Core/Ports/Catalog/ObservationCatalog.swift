/// What an owner has observed of a series, and must not forget when its node restarts.
package enum ObservationKind: String, Sendable, CaseIterable {
    case source, drill, failure, unfinished, fileProgress, fullAudit, store, recovery, loss, check, rehearsal
    case savedFiles, rebundling, narrowing
    /// These two say nothing but their subject: the head key of a phrase, and the node id of a disk from `export`.
    case replacedPhrase, exportDisk
}

/// Small records that stay on this machine. A recovery starts without any.
package protocol ObservationCatalog: Sendable {
    /// By subject.
    func observations(_ kind: ObservationKind) async throws(CatalogError) -> [String: [UInt8]]
    /// For a kind whose records are too large to be read together. In no order.
    func subjects(of kind: ObservationKind) async throws(CatalogError) -> [String]
    func observation(_ kind: ObservationKind, of subject: String) async throws(CatalogError) -> [UInt8]?
    /// Replaces the record of that kind and subject; nil removes it.
    func keep(_ record: [UInt8]?, as kind: ObservationKind, of subject: String) async throws(CatalogError)
}
