import QuloudCore

/// When this catalog was last recovered. It knows nothing of what the lost machine observed before.
package struct RecoveryRecord: Observation, Equatable {
    package static let kind = ObservationKind.recovery
    static let subject = "catalog"

    package let at: Timestamp

    init(at: Timestamp) { self.at = at }
    package init(from reader: inout WireReader) throws(WireError) { at = try reader.timestamp() }
    package func write(to writer: inout WireWriter) { writer.put(at) }
}

extension OwnerContext {
    package func noteRecovery() async throws(CatalogError) {
        try await keep(RecoveryRecord(at: time.now), of: RecoveryRecord.subject)
    }

    package func lastRecovery() async throws(CatalogError) -> Timestamp? {
        try await observed(RecoveryRecord.self)[RecoveryRecord.subject]?.at
    }
}
