import QuloudCore
import QuloudOwner

/// `quloud snapshots pin` and `unpin`: whether rules may forget a snapshot.
package struct PinRequest: Operation {
    package static let name = "pin"
    package static let fabricNeed = FabricNeed.always

    /// Ids, beginnings of them, or "latest".
    package var snapshots: [String]
    package var isPinned: Bool

    package init(snapshots: [String], isPinned: Bool) {
        self.snapshots = snapshots
        self.isPinned = isPinned
    }

    package func check(in node: NodeServices) async throws { _ = try await chosen(node.owner()) }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> [SnapshotReport] {
        let owner = try node.owner()
        let changing = try await chosen(owner).filter { $0.notes.isPinned != isPinned }
        try await owner.annotate(changing, observer: OperationEvent.observer(emit)) { $0.isPinned = isPinned }
        return try await self.chosen(owner).map(SnapshotReport.init)
    }

    private func chosen(_ owner: OwnerService) async throws -> [Snapshot] {
        let all = try await owner.context.catalog.allSnapshots()
        return try snapshots.map { try SnapshotChoice.named($0, among: all, now: owner.context.time.now) }
    }
}
