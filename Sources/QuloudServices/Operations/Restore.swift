import QuloudCore

/// `quloud restore`: a snapshot, or paths in it, back into a folder.
package struct RestoreRequest: Operation {
    package static let name = "restore"
    package static let fabricNeed = FabricNeed.always

    package var snapshot: String
    /// As they were typed. Empty: everything.
    package var paths: [RawText]
    /// Where relative paths start. Absolute.
    package var directory: RawText
    /// Absolute.
    package var target: RawText
    package var overwrite: Bool

    package init(snapshot: String, paths: [RawText], directory: RawText = "/", target: RawText, overwrite: Bool) {
        self.snapshot = snapshot
        self.paths = paths
        self.directory = directory
        self.target = target
        self.overwrite = overwrite
    }

    /// A snapshot that is not there would not be there with a broker either.
    package func check(in node: NodeServices) async throws {
        _ = try SnapshotChoice.named(snapshot, among: await node.owner().context.catalog.snapshots())
    }

    /// In a catalog that fell back, the latest snapshot is not the latest, and one that is missing may well exist. What is
    /// known is restored all the same, and meanwhile it is found out whether that has to be said.
    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> RestoreReport {
        let owner = try node.owner()
        guard let known = try? await choose(of: owner) else {
            try await owner.compareHistory()
            return try await restore(choose(of: owner), in: node, emit: emit)
        }
        guard snapshot == "latest" else { return try await restore(known, in: node, emit: emit) }
        return try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await warnOfNewer(than: known.snapshot, of: owner, emit: emit) }
            let report = try await restore(known, in: node, emit: emit)
            try await group.waitForAll()
            return report
        }
    }

    /// The same from snapshots that the catalog does not know yet.
    func run(in node: NodeServices, among snapshots: [Snapshot], emit: @escaping Emit) async throws -> RestoreReport {
        let chosen = try await SnapshotChoice.making(
            snapshot, having: paths, from: directory, of: node.owner(), among: snapshots)
        return try await restore(chosen, in: node, emit: emit)
    }

    private func choose(of owner: OwnerService) async throws -> SnapshotChoice {
        try await SnapshotChoice.making(snapshot, having: paths, from: directory, of: owner)
    }

    private func warnOfNewer(than snapshot: Snapshot, of owner: OwnerService, emit: @escaping Emit) async throws {
        do {
            try await owner.compareHistory()
        } catch let error as HistoryError {
            emit(
                OperationEvent(Note(.restoreOutdated, subject: "snapshot \(snapshot.id.short)", error.failure.message)))
        }
    }

    private func restore(
        _ chosen: SnapshotChoice, in node: NodeServices, emit: @escaping Emit
    ) async throws -> RestoreReport {
        let (owner, tree) = (try node.owner(), try Self.openTarget(target, overwrite: overwrite, in: node))
        let (done, took) = try await owner.timed {
            do {
                return try await owner.restore(
                    chosen.snapshot, chosen.paths, into: tree, observer: OperationEvent.observer(emit))
            } catch let stopped as RestoreStopped {
                throw Failure(
                    .failed, "restore stopped at \(target)/\(stopped.path): \(stopped.reason)",
                    hint: "make room on the disk of \(target) and run it again: it goes on from where it was")
            }
        }
        return RestoreReport(
            snapshot: chosen.snapshot.id.description, takenAt: chosen.snapshot.createdAt.milliseconds,
            newer: chosen.newer, target: target, files: done.files, unchanged: done.unchangedFiles, bytes: done.bytes,
            problems: done.problems, incomplete: done.incomplete, missed: chosen.snapshot.problems,
            seconds: took.inSeconds)
    }

    static func openTarget(
        _ target: RawText, overwrite: Bool, in node: NodeServices
    ) throws(Failure) -> any RestoreTree {
        do throws(TreeError) {
            return try node.openTarget(.normalised(target.bytes), overwrite)
        } catch {
            throw Failure(
                .failed, "cannot restore into \(target): \(error.description)", hint: "name a folder you can write to")
        }
    }
}

package struct RestoreReport: Codable, Sendable, Equatable {
    package var snapshot: String
    package var takenAt: Int64
    /// Newer snapshots, which do not have what was asked for.
    package var newer: Int
    package var target: RawText
    /// Regular files, as a backup counts them.
    package var files: Int
    /// Those of them that were there already.
    package var unchanged: Int
    package var bytes: Int64
    /// What was not restored.
    package var problems: Int
    /// What is there, though not in all as it was saved.
    package var incomplete: Int
    /// What the backup could not read, or not as it was at one moment.
    package var missed: Int
    package var seconds: Double
}
