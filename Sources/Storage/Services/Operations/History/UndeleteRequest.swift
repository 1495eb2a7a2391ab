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
        } catch let error as ChunkUnavailable {
            throw try await failure(to: snapshot, error, owner.context)
        }
    }

    /// It is gone for good only if every place that could have it has said that it does not.
    private func failure(to snapshot: Snapshot, _ error: ChunkUnavailable, _ context: OwnerContext) async throws
        -> Failure
    {
        let start = "cannot undelete snapshot \(snapshot.id.short)"
        let unasked = context.stores.all.filter { $0.attached == nil && $0.status.state != .emptied }
        let absences = unasked.map(\.absence).joined(separator: "; ")
        let nodes = context.settings.isAlone ? [] : try await context.catalog.nodes()
        if nodes.contains(where: { context.stores[$0.id] == nil }) {
            return Failure(
                .notFound,
                "\(start): no destination that answered has its file list" + (unasked.isEmpty ? "" : " (\(absences))"),
                hint: "\(Wording.connectAll) and try again; if all "
                    + "are there, they have deleted its data, and it is gone for good")
        }
        guard unasked.isEmpty else {
            return Failure(
                .notFound, "\(start): no attached store has its file list (\(absences))",
                hint: "attach the other stores and try again; if they have deleted its data too, it is gone for good")
        }
        guard try await context.catalog.chunks([error.chunk])[error.chunk]?.isThere != true else {
            return Failure(.failed, "\(start): \(error.failure.message)", hint: context.stores.remedy)
        }
        return Failure(
            .notFound, "\(start): no store has its data any more, so it is gone for good",
            hint: "`quloud snapshots` lists the snapshots that are left")
    }

    private func chosen(of owner: OwnerService) async throws -> Snapshot {
        let forgotten = try await owner.context.catalog.forgotten().map(\.snapshot)
        guard !forgotten.isEmpty else {
            throw Failure(
                .notFound, "there are no forgotten snapshots", hint: "run `quloud snapshots` to list the current ones")
        }
        guard !snapshot.isEmpty, snapshot != "latest" else {
            throw Failure(
                .notFound, "`quloud undelete` needs a snapshot id",
                hint: "run `quloud snapshots --forgotten` to list the ids")
        }
        return try SnapshotChoice.named(
            snapshot, among: forgotten, now: owner.context.time.now, listing: "quloud snapshots --forgotten",
            takesSetName: false)
    }
}

package struct UndeleteReport: Codable, Sendable, Equatable {
    package var snapshot: SnapshotReport
    /// Chunks of the snapshot that are permanently lost.
    package var missingChunks: Int
}
