import QuloudCore
import QuloudOwner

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
    /// The newest snapshot of every set and folder, instead of `snapshot`.
    package var all: Bool?

    package init(snapshot: String, paths: [RawText], directory: RawText = "/", target: RawText, overwrite: Bool) {
        self.snapshot = snapshot
        self.paths = paths
        self.directory = directory
        self.target = target
        self.overwrite = overwrite
    }

    /// A snapshot that is not there would not be there with a broker either.
    package func check(in node: NodeServices) async throws {
        let context = try node.owner().context
        let known = try await context.catalog.snapshots()
        let selector = all == true ? "latest" : try DatedSelector.completing(snapshot, among: known)
        _ = try SnapshotChoice.named(selector, among: known, now: context.time.now)
    }

    /// In a catalog that fell back, the latest snapshot is not the latest, and one that is missing may well exist. What is
    /// known is restored all the same, and meanwhile it is found out whether that has to be said.
    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> RestoreReport {
        if node.friends.roster != nil { try await awaitHolders(of: node.owner(), emit: emit) }
        if all == true { return try await restoreAll(in: node, emit: emit) }
        let owner = try node.owner()
        guard let known = try? await choose(of: owner) else {
            try await owner.compareHistory(forReading: true)
            return try await restore(choose(of: owner), in: node, emit: emit)
        }
        guard snapshot == "latest" else { return try await restore(known, in: node, emit: emit) }
        return try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await warnOfNewer(than: known.snapshot, of: owner, emit: emit) }
            var report = try await restore(known, in: node, emit: emit)
            if paths.isEmpty {
                let others = RestorePlan.leftOut(by: known.snapshot, of: try await owner.context.catalog.snapshots())
                report.leftOut = others.isEmpty ? nil : others
            }
            try await group.waitForAll()
            return report
        }
    }

    /// Members take some seconds to reconnect to a broker that has just started, as it has after a recovery.
    func awaitHolders(of owner: OwnerService, emit: @escaping Emit) async throws {
        let context = owner.context.withoutWaiting
        let holders = Set(try await context.catalog.nextAudits().keys)
        func online() async throws -> Set<NodeID> {
            holders.intersection(try await Discovery(context).holders(expecting: holders).map(\.node))
        }
        guard !holders.isEmpty, try await online().isEmpty else { return }
        emit(.note(NoteReport(isWarning: false, isNews: true, text: "no holder is online; waiting up to 30 s for one")))
        var end = context.time.uptime + .seconds(30)
        while context.time.uptime < end {
            let found = try await online()
            if found == holders { return }
            if !found.isEmpty { end = min(end, context.time.uptime + .seconds(5)) }
            try await context.time.sleep(for: .milliseconds(500))
        }
    }

    /// One snapshot that cannot be read does not keep the others from being restored.
    private func restoreAll(in node: NodeServices, emit: @escaping Emit) async throws -> RestoreReport {
        let owner = try node.owner()
        let snapshots = try await owner.context.catalog.snapshots()
        let latest = try SnapshotChoice.named("latest", among: snapshots, now: owner.context.time.now)
        try await warnOfNewer(than: latest, of: owner, emit: emit)
        var total = RestoreReport(
            snapshot: latest.id.description, takenAt: latest.createdAt.milliseconds, newer: 0, target: target, files: 0,
            unchanged: 0, bytes: 0, problems: 0, incomplete: 0, missed: 0, seconds: 0)
        // Where snapshots overlap, the newest sets a folder's attributes: last if it replaces, and first if it does not.
        let steps = RestorePlan.everything(in: snapshots)
        for index in overwrite ? steps.indices.reversed() : Array(steps.indices) {
            let step = steps[index]
            let superseded = RestorePlan.superseded(in: step, by: Array(steps[..<index]), owner.browser)
            let name = RestorePlan.names(of: step).joined(separator: ", ")
            do {
                let choice = SnapshotChoice(snapshot: step.snapshot, paths: step.paths, newer: 0)
                total.add(try await restore(choice, without: superseded, in: node, emit: emit), called: name)
            } catch let error as ChunkUnavailable {
                emit(.note(NoteReport(isWarning: true, subject: name, text: Failure(explaining: error).message)))
                let nothing = RestoreReport(
                    snapshot: step.snapshot.id.description, takenAt: step.snapshot.createdAt.milliseconds, newer: 0,
                    target: target, files: 0, unchanged: 0, bytes: 0, problems: max(step.snapshot.files, 1),
                    incomplete: 0, missed: 0, seconds: 0)
                total.add(nothing, called: name)
            }
        }
        return total
    }

    /// The same from snapshots that the catalog does not know yet.
    func run(in node: NodeServices, among snapshots: [Snapshot], emit: @escaping Emit) async throws -> RestoreReport {
        let chosen = try await SnapshotChoice.making(
            snapshot, having: paths, from: directory, of: node.owner(), among: snapshots)
        return try await restore(chosen, in: node, emit: emit)
    }

    func choose(of owner: OwnerService) async throws -> SnapshotChoice {
        try await SnapshotChoice.making(snapshot, having: paths, from: directory, of: owner)
    }

    func warnOfNewer(than snapshot: Snapshot, of owner: OwnerService, emit: @escaping Emit) async throws {
        do {
            try await owner.compareHistory(forReading: true)
        } catch let error as HistoryError {
            emit(
                OperationEvent(Note(.restoreOutdated, subject: "snapshot \(snapshot.id.short)", error.failure.message)))
        }
    }

    func restore(
        _ chosen: SnapshotChoice, without superseded: Restore.Superseded? = nil, filter: RestoreFilter? = nil,
        in node: NodeServices,
        emit: @escaping Emit
    ) async throws -> RestoreReport {
        let (owner, tree) = (try node.owner(), try Self.openTarget(target, overwrite: overwrite, in: node))
        let (done, took) = try await owner.timed {
            do {
                return try await node.learningFromFailures {
                    try await owner.restore(
                        chosen.snapshot, chosen.paths, into: tree, observer: OperationEvent.observer(emit),
                        without: superseded, filter: filter)
                }
            } catch let stopped as RestoreStopped {
                throw Failure(
                    .failed, "restore stopped at \(target)/\(stopped.path): \(stopped.reason)",
                    hint: "free some space in \(target), then run the restore again to resume")
            }
        }
        let (set, isWhole) = (chosen.snapshot.notes.set, chosen.paths.isEmpty && filter == nil && done.problems == 0)
        let shrunk = chosen.snapshot.shrunkFolders(among: try await owner.context.catalog.snapshots(), in: chosen.paths)
        var report = RestoreReport(
            snapshot: chosen.snapshot.id.description, takenAt: chosen.snapshot.createdAt.milliseconds,
            newer: chosen.newer, target: target, files: done.files, unchanged: done.unchangedFiles, bytes: done.bytes,
            problems: done.problems, incomplete: done.incomplete, missed: chosen.snapshot.problems,
            seconds: took.inSeconds, wholeSets: isWhole && shrunk.isEmpty && !set.isEmpty ? [set] : nil,
            shrunk: shrunk.isEmpty ? nil : shrunk)
        report.kept = done.kept > 0 ? done.kept : nil
        return report
    }

    package static func openTarget(
        _ target: RawText, overwrite: Bool, in node: NodeServices
    ) throws(Failure) -> any RestoreTree {
        do throws(TreeError) {
            return try node.openTarget(.normalised(target.bytes), overwrite)
        } catch {
            throw Failure(
                .failed, "cannot restore to \(target): \(error.description)",
                hint: "choose a folder that you can write to")
        }
    }
}

package struct RestoreReport: Codable, Sendable, Equatable {
    package var snapshot: String
    package var takenAt: Int64
    /// The number of newer snapshots, which do not contain the requested paths.
    package var newer: Int
    package var target: RawText
    /// Regular files, counted as in a backup.
    package var files: Int
    /// Files that were already in place.
    package var unchanged: Int
    package var bytes: Int64
    /// Entries that were not restored.
    package var problems: Int
    /// Of those, the entries that exist with other content and were left as they are; nil if there are none.
    package var kept: Int?
    /// Entries that were restored, but differ from the backup in some respect, such as their owner.
    package var incomplete: Int
    /// Entries that the backup could not read, or not consistently.
    package var missed: Int
    package var seconds: Double
    /// Backup sets that were restored completely.
    package var wholeSets: [String]?
    /// For "latest": the other sets and folders, which that snapshot does not contain.
    package var leftOut: [String]?
    /// With `--all`: each snapshot that was restored. The counts above are their totals.
    package var parts: [Part]?
    /// Folders that were empty or much smaller than before when the snapshot was made.
    package var shrunk: [Recoverability.ShrunkFolder]?

    package init(
        snapshot: String, takenAt: Int64, newer: Int, target: RawText, files: Int, unchanged: Int, bytes: Int64,
        problems: Int, incomplete: Int, missed: Int, seconds: Double, wholeSets: [String]? = nil,
        shrunk: [Recoverability.ShrunkFolder]? = nil
    ) {
        (self.snapshot, self.takenAt, self.newer, self.target) = (snapshot, takenAt, newer, target)
        (self.files, self.unchanged, self.bytes, self.problems) = (files, unchanged, bytes, problems)
        (self.incomplete, self.missed, self.seconds) = (incomplete, missed, seconds)
        (self.wholeSets, self.shrunk) = (wholeSets, shrunk)
    }

    package struct Part: Codable, Sendable, Equatable {
        /// The backup set, or the folders of a backup without one.
        package var name: String
        package var snapshot: String
        package var takenAt: Int64
        package var files: Int
        package var bytes: Int64
        package var problems: Int
    }
}

extension RestoreReport {
    fileprivate mutating func add(_ one: RestoreReport, called name: String) {
        (files, unchanged, bytes) = (files + one.files, unchanged + one.unchanged, bytes + one.bytes)
        (problems, incomplete, missed) = (problems + one.problems, incomplete + one.incomplete, missed + one.missed)
        seconds += one.seconds
        if let more = one.kept { kept = (kept ?? 0) + more }
        wholeSets = (wholeSets ?? []) + (one.wholeSets ?? [])
        if let more = one.shrunk { shrunk = (shrunk ?? []) + more }
        let part = Part(
            name: name, snapshot: one.snapshot, takenAt: one.takenAt, files: one.files, bytes: one.bytes,
            problems: one.problems)
        parts = (parts ?? []) + [part]
    }
}
