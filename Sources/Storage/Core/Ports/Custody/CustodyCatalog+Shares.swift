extension CustodyCatalog {
    /// Those that the log tells of, or will, the oldest first.
    /// - Throws: `CatalogError`, `CustodyError`.
    package func shares() async throws -> [Share] {
        var entries: [CustodyEntry] = []
        for id in try await subjects(of: .shareMade) where try await lastLeaf(of: .shareEnded, about: id) == nil {
            if let leaf = try await lastLeaf(of: .shareMade, about: id) { entries.append(try leaf.entry()) }
        }
        let waiting = try await proposals(limit: .max).map(\.entry)
        let ended = Set(waiting.filter { $0.kind == .shareEnded }.map(\.subject))
        return (entries + waiting).compactMap { entry in
            guard case .shareMade(let record) = entry.fact, !ended.contains(record.id) else { return nil }
            return Share(record: record, madeAt: entry.at)
        }.sorted { ($0.madeAt, $0.record.epoch) < ($1.madeAt, $1.record.epoch) }
    }
}
