import QuloudCore

/// Deletes what a node keeps for others, for good. As with what expired, rows are marked before their blobs go, and go after them.
package struct Retire: Sendable {
    private let context: HolderContext
    private let takesAll: Bool

    /// - Parameter takesAll: also what owners need. Without it, what one of them takes out of the trash meanwhile stays.
    package init(_ context: HolderContext, takesAll: Bool) {
        self.context = context
        self.takesAll = takesAll
    }

    /// Returns how many chunks are gone. Nothing new may come in meanwhile.
    package func run() async throws -> Int {
        var removed = 0
        var position: HoldingKey?
        while true {
            try Task.checkCancellation()
            let page = try await context.index.holdings(after: position, limit: 256)
            guard let last = page.last else { return removed }
            position = last.key
            removed += try await context.changes.changing(Set(page.map(\.key))) {
                let current = try await context.index.holdings(of: page.map(\.chunk)).values.joined()
                let keys = Set(page.map(\.key))
                return try await remove(current.filter { keys.contains($0.key) && (takesAll || $0.state != .stored) })
            }
        }
    }

    private func remove(_ holdings: [Holding]) async throws -> Int {
        guard !holdings.isEmpty else { return 0 }
        let now = context.time.now
        let stored = holdings.filter { $0.state == .stored }.map { holding in
            var trashed = holding
            trashed.state = .trashed
            trashed.trashedUntil = now
            return trashed
        }
        if !stored.isEmpty { try await context.index.commit(stored) }
        try await context.blobs.remove(holdings.map(\.key))
        try await context.index.remove(holdings.map(\.key))
        return holdings.count
    }
}
