import QuloudCore
import QuloudOwner

/// `quloud forget`: snapshots leave the history. What they alone needed stays until it is pruned.
package struct ForgetRequest: Operation {
    package static let name = "forget"
    package static let fabricNeed = FabricNeed.always

    /// Ids, beginnings of them, or "latest".
    package var snapshots: [String]

    package init(snapshots: [String]) { self.snapshots = snapshots }

    package func check(in node: NodeServices) async throws {
        let context = try node.owner().context
        _ = try chosen(among: await context.catalog.allSnapshots(), now: context.time.now)
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> ForgetReport {
        let owner = try node.owner()
        let all = try await owner.context.catalog.allSnapshots()
        let chosen = try chosen(among: all, now: owner.context.time.now)
        let baselines = all.complete.newestOfEach.flatMap { $0.baselines(among: all.complete) }
        let now = owner.context.time.now
        var deleted: Set<SnapshotID> = []
        defer {
            for last in chosen where baselines.contains(last) || last.notes.hold(at: now) != nil {
                let text =
                    "this is the last snapshot with files that have since vanished from the source"
                    + (deleted.contains(last.id) ? "" : "; to get it back, run `quloud undelete \(last.id.short)`")
                emit(.note(NoteReport(isWarning: true, subject: "snapshot \(last.id.short)", text: text)))
            }
        }
        let before = try await storedBytes(owner.context)
        let (gone, copies) = try await owner.forget(Set(chosen.map(\.id)), observer: OperationEvent.observer(emit))
        let forgotten = chosen.filter { gone.contains($0.id) }
        // Only a full store shrinks by this, and only then are the manifests worth reading.
        if try await storedBytes(owner.context).contains(where: { $0.value < before[$0.key, default: 0] }) {
            for snapshot in forgotten where try await !owner.context.hasAllChunks(of: snapshot) {
                deleted.insert(snapshot.id)
            }
        }
        return ForgetReport(
            forgotten: forgotten.map(SnapshotReport.init), headCopies: copies,
            quorum: owner.context.settings.headQuorum,
            deleted: deleted.isEmpty ? nil : forgotten.map(\.id).filter(deleted.contains).map(\.description))
    }

    private func storedBytes(_ context: OwnerContext) async throws(CatalogError) -> [NodeID: Int64] {
        let stores = try await context.catalog.summary().stores.map(\.holder)
        return Dictionary(stores.map { ($0.node.id, $0.sealedBytes) }, uniquingKeysWith: +)
    }

    private func chosen(among all: [Snapshot], now: Timestamp) throws(Failure) -> [Snapshot] {
        var chosen: [Snapshot] = []
        for selector in snapshots {
            let snapshot = try SnapshotChoice.named(selector, among: all, now: now, takesSetName: false)
            guard !snapshot.notes.isPinned else {
                throw Failure(
                    .usage, "cannot forget snapshot \(snapshot.id.short): it is pinned",
                    hint: "run `quloud snapshots unpin \(snapshot.id.short)` first")
            }
            if !chosen.contains(snapshot) { chosen.append(snapshot) }
        }
        return chosen
    }
}

package struct ForgetReport: Codable, Sendable, Equatable {
    package var forgotten: [SnapshotReport]
    /// Holders that have the updated catalog head.
    package var headCopies: Int
    package var quorum: Int
    /// The ids of those that are gone for good, because a full store has deleted data that only it had; nil if none is.
    package var deleted: [String]?
}
