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
        for last in chosen where baselines.contains(last) || last.notes.hold(at: owner.context.time.now) != nil {
            let text =
                "this is the last snapshot with files that have since vanished from the source; "
                + "to get it back, run `quloud undelete \(last.id.short)`"
            emit(.note(NoteReport(isWarning: true, subject: "snapshot \(last.id.short)", text: text)))
        }
        let (gone, copies) = try await owner.forget(Set(chosen.map(\.id)), observer: OperationEvent.observer(emit))
        return ForgetReport(
            forgotten: chosen.filter { gone.contains($0.id) }.map(SnapshotReport.init), headCopies: copies,
            quorum: owner.context.settings.headQuorum)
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
}
