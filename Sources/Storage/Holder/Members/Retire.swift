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
        let count = try await context.changeAll { holdings in
            let unwanted = holdings.filter { takesAll || $0.state != .stored }
            if !unwanted.isEmpty { try await context.index.remove(unwanted) }
            return unwanted.count
        }
        try await FreeSpace(context).run(isUrgent: true)
        return count
    }
}
