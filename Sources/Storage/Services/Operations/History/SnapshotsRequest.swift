import QuloudCore
import QuloudOwner

/// `quloud snapshots`: what can be restored, oldest first.
package struct SnapshotsRequest: Operation {
    package static let name = "snapshots"
    package static let fabricNeed = FabricNeed.never

    /// Those that were forgotten, instead of those that are there.
    package var areForgotten: Bool

    package init(areForgotten: Bool = false) { self.areForgotten = areForgotten }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> [SnapshotReport] {
        let owner = try node.owner()
        try await owner.warnIfOutdated(emit: emit)
        let catalog = owner.context.catalog
        guard areForgotten else { return try await catalog.allSnapshots().map(SnapshotReport.init) }
        let forgotten = try await catalog.forgotten().map(\.snapshot)
        // A long backup replaces thousands of partial snapshots.
        let newest = Set(forgotten.partial.newestOfEach.map(\.id))
        return forgotten.filter { !$0.notes.isPartial || newest.contains($0.id) }.map(SnapshotReport.init)
    }
}
