import QuloudCore

/// Looking up many holdings at about one seek for each pack. The index has a chunk's row at a random place, but
/// requests name chunks that were stored together.
extension HolderContext {
    /// For so few, reading their neighbours costs more than it saves.
    private static let few = 4

    /// For each chunk, what `match` makes of the first of its holdings that it accepts.
    /// Gives up on the rest once too many chunks have holdings that it refuses (`ClaimBudget`).
    func matches<Match>(of chunks: [ChunkID], _ match: (_ index: Int, Holding) -> Match?) async throws -> [Match?] {
        var budget = ClaimBudget()
        let wanted = Set(chunks)
        var neighbours: [ChunkID: [Holding]] = [:]
        var seen: Set<PackID> = []
        var matches: [Match?] = []
        for (position, chunk) in chunks.enumerated() {
            guard !budget.isSpent else { break }
            let near = neighbours[chunk, default: []]
            var found = near.firstMatch { match(position, $0) }
            var others: [Holding] = []
            if found == nil {
                others = try await index.holdings(of: [chunk])[chunk, default: []].filter { !near.contains($0) }
                found = others.firstMatch { match(position, $0) }
            }
            matches.append(found?.match)
            if !near.isEmpty || !others.isEmpty { budget.note(matched: found != nil) }
            guard chunks.count > Self.few, let pack = found?.pack, seen.insert(pack).inserted else { continue }
            for holding in try await index.holdings(in: [pack]) where wanted.contains(holding.chunk) {
                neighbours[holding.chunk, default: []].append(holding)
            }
        }
        return matches + repeatElement(nil, count: chunks.count - matches.count)
    }

    /// The rows of holdings as they are now, by key. Those that were removed are absent.
    func current(_ holdings: [Holding]) async throws -> [HoldingKey: Holding] {
        let keys = Set(holdings.map(\.key))
        let packs = holdings.count > Self.few ? Set(holdings.map(\.place.pack)).sorted() : []
        var found: [HoldingKey: Holding] = [:]
        for pack in packs {
            for row in try await index.holdings(in: [pack]) where keys.contains(row.key) { found[row.key] = row }
        }
        let moved = holdings.filter { found[$0.key] == nil }.map(\.chunk)
        guard !moved.isEmpty else { return found }
        for row in try await index.holdings(of: moved).values.joined() where keys.contains(row.key) {
            found[row.key] = row
        }
        return found
    }

    func packPages(of size: Int) -> Pages<PackRecord, any Error> {
        Pages { [index] last in try await index.packs(.after(last?.pack), limit: size) }
    }

    /// Hands over all holdings, some packs at a time.
    func walk(_ body: ([Holding]) async throws -> Void) async throws {
        for try await records in packPages(of: 16) {
            try Task.checkCancellation()
            try await body(try await index.holdings(in: records.map(\.pack)))
        }
    }
}

extension [Holding] {
    fileprivate func firstMatch<Match>(_ match: (Holding) -> Match?) -> (match: Match, pack: PackID)? {
        for holding in self {
            if let found = match(holding) { return (found, holding.place.pack) }
        }
        return nil
    }
}
