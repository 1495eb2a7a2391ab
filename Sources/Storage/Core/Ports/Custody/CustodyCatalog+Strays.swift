import QuloudCrypto

extension CustodyEntry {
    /// What it says in another custody log than the one that it was made for, where the numbers of events mean others.
    package var carriedOver: CustodyEntry? {
        switch fact {
        case .logBatch(let batch): CustodyEntry(.strayFound(batch), at: at)
        case .logTrimmed, .strayAdopted: nil
        default: self
        }
    }
}

extension CustodyCatalog {
    /// Batches of other branches of the history whose events are yet to come into their logs, each once and in order.
    /// - Throws: `CatalogError`, `CustodyError`.
    package func strays() async throws -> [LogBatch] {
        // Proposals first: they may come into the log meanwhile.
        let waiting = try await proposals(limit: .max).map(\.entry)
        var (found, seen): ([CustodyEntry], Set<CustodyFact>) = ([], [])
        for name in try await subjects(of: .strayFound) {
            found += try await entries(.strayFound, about: name)
            seen.formUnion(try await entries(.strayAdopted, about: name).map(\.fact))
        }
        return (found + waiting).compactMap { entry in
            guard case .strayFound(let batch) = entry.fact, seen.insert(batch.adopted).inserted else { return nil }
            return batch
        }
    }
}

extension LogBatch {
    /// What the custody log says of a stray once holders have its events in other batches.
    package var adopted: CustodyFact { .strayAdopted(name: name, root: root) }
}
