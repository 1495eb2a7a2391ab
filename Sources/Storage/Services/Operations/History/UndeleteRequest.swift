import QuloudCore
import QuloudOwner

/// `quloud undelete`: a forgotten snapshot comes back, as long as holders have its chunks.
package struct UndeleteRequest: Operation {
    package static let name = "undelete"
    package static let fabricNeed = FabricNeed.always

    /// An id, or the beginning of one.
    package var snapshot: String

    package init(snapshot: String) { self.snapshot = snapshot }

    package func check(in node: NodeServices) async throws { _ = try await chosen(of: node.owner()) }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> UndeleteReport {
        let owner = try node.owner()
        var snapshot = try await chosen(of: owner)
        // The policy that forgot it would do so again after the next backup.
        if owner.sets.all.contains(where: { $0.name == snapshot.notes.set && !$0.keep.isEmpty }) {
            snapshot.notes.isPinned = true
        }
        do {
            let missing = try await owner.bringBack(snapshot, observer: OperationEvent.observer(emit))
            return UndeleteReport(snapshot: SnapshotReport(snapshot), missingChunks: missing)
        } catch is ChunkUnavailable {
            throw Failure(
                .notFound, "no holder that answers has the list of files of snapshot \(snapshot.id.short) any more",
                hint: "start holders that are away and try again; what holders deleted for good cannot come back")
        }
    }

    private func chosen(of owner: OwnerService) async throws -> Snapshot {
        let forgotten = try await owner.context.catalog.forgotten().map(\.snapshot)
        guard !forgotten.isEmpty else {
            throw Failure(.notFound, "no snapshot was forgotten", hint: "quloud snapshots lists those that are there")
        }
        guard !snapshot.isEmpty, snapshot != "latest" else {
            throw Failure(
                .notFound, "undelete needs the id of a snapshot", hint: "quloud snapshots --forgotten lists them")
        }
        return try SnapshotChoice.named(snapshot, among: forgotten, listing: "quloud snapshots --forgotten")
    }
}

package struct UndeleteReport: Codable, Sendable, Equatable {
    package var snapshot: SnapshotReport
    /// Chunks of it that are gone for good.
    package var missingChunks: Int
}
