import QuloudCore
import QuloudOwner

/// `quloud custody log`: what the custody log says.
package struct CustodyLogRequest: Operation {
    package static let name = "custody-log"
    package static let fabricNeed = FabricNeed.never

    /// A backup set, a vault, an event log, a friend; nil for all.
    package var about: String?
    /// How many at most.
    package var limit: Int

    package init(about: String? = nil, limit: Int = 30) { (self.about, self.limit) = (about, limit) }

    /// The newest first, before all others those that wait for the next head.
    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> [CustodyEntryReport] {
        let catalog = try node.owner().context.catalog
        let waiting = try await catalog.proposals(limit: .max).map(\.entry).filter { about ?? $0.subject == $0.subject }
        let reports = try await leaves(in: catalog).map { CustodyEntryReport(try $0.entry(), $0) }
        return Array((reports + waiting.map { CustodyEntryReport($0, nil) }).reversed().prefix(max(limit, 0)))
    }

    /// The last ones, in order.
    private func leaves(in catalog: any CustodyCatalog) async throws -> [CustodyLeaf] {
        guard let about else {
            let size = try await catalog.custody().log.size
            return try await catalog.leaves(from: size - min(size, UInt64(max(limit, 0))), limit: limit)
        }
        var found: [CustodyLeaf] = []
        for kind in CustodyKind.allCases {
            found += try await catalog.leaves(of: kind, about: about, from: 0, limit: .max)
        }
        return found.sorted { $0.index < $1.index }.suffix(max(limit, 0))
    }
}
