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
        let catalog = try node.owner().context.catalog
        let snapshots = areForgotten ? try await catalog.forgotten().map(\.snapshot) : try await catalog.snapshots()
        return snapshots.map(SnapshotReport.init)
    }
}
