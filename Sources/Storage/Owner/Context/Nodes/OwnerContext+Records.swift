import QuloudCore

extension OwnerContext {
    /// Of the last weeks.
    package func records() async throws(CatalogError) -> [NodeID: NodeRecord] {
        try await catalog.records(since: RecordRule.day(of: time.now) - RecordRule.days + 1)
    }

    func note(_ records: [NodeID: NodeRecord]) async throws(CatalogError) {
        guard !records.isEmpty else { return }
        try await catalog.note(records, on: RecordRule.day(of: time.now))
    }
}
