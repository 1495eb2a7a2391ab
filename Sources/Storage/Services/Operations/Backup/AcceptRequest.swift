import QuloudCore
import QuloudOwner

/// `quloud accept`: folders that have shrunk are meant to be as they are now.
package struct AcceptRequest: Operation {
    package static let name = "accept"
    package static let fabricNeed = FabricNeed.always

    /// A set, or a folder that was backed up without one.
    package var backup: String

    package init(_ backup: String) { self.backup = backup }

    package func check(in node: NodeServices) async throws { _ = try await chosen(node.owner()) }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> AcceptReport {
        let owner = try node.owner()
        let (marked, baselines) = try await chosen(owner)
        try await owner.annotate(marked, observer: OperationEvent.observer(emit)) { $0.acceptShrinking() }
        return AcceptReport(name: backup, released: baselines.map(SnapshotReport.init))
    }

    private func chosen(_ owner: OwnerService) async throws -> (marked: [Snapshot], baselines: [Snapshot]) {
        let all = try await owner.context.catalog.snapshots()
        let newest = all.newestOfEach.filter { snapshot in
            guard snapshot.notes.set.isEmpty else { return snapshot.notes.set == backup }
            return snapshot.roots.contains { PathText.text(snapshot.base.appending($0)) == backup }
        }
        guard !newest.isEmpty else {
            throw Failure(
                .notFound, "there is no backup of \(backup)",
                hint: "give a backup set, or the absolute path of a folder that was backed up without one; "
                    + "`quloud status` lists them")
        }
        let marked = all.filter { !$0.notes.shrinkMarks.isEmpty && newest.contains(where: $0.isOfSeries) }
        return (marked, newest.flatMap { $0.baselines(among: all) })
    }
}

package struct AcceptReport: Codable, Sendable, Equatable {
    package var name: String
    /// Snapshots that were kept because a folder shrank, and that a retention policy may now forget.
    package var released: [SnapshotReport]
}
