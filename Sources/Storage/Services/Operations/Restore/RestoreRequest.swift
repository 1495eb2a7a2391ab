import QuloudCore
import QuloudMembership
import QuloudOwner

/// `quloud restore`: a snapshot, or paths in it, back into a folder.
package struct RestoreRequest: Operation {
    package static let name = "restore"
    package static let fabricNeed = FabricNeed.always
    package var canPause: Bool { true }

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
    /// Gives files the accounts that have their owners' names here, instead of their owners' numbers.
    package var mapsOwners: Bool?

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
        let known = try await context.catalog.allSnapshots()
        _ = try SnapshotChoice.named(all == true ? "latest" : snapshot, among: known, now: context.time.now)
    }

    /// In a catalog that fell back, the latest snapshot is not the latest, and one that is missing may well exist. What is
    /// known is restored all the same, and meanwhile it is found out whether that has to be said.
    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> RestoreReport {
        try node.owner().requireStore()
        let named = all == true ? nil : try? await choose(of: node.owner()).snapshot
        let needsDisk =
            if let named { try await node.owner().needsDisk(for: named) } else { try await node.owner().needsDisk() }
        if needsDisk {
            let away = try node.owner().context.stores.all.filter { $0.attached == nil }.map(\.absence)
            let text = "some data is only in a store that is away (\(away.joined(separator: "; ")))"
            emit(.note(NoteReport(isWarning: true, text: text)))
        }
        if node.friends.roster != nil { try await awaitHolders(of: node.owner(), emit: emit) }
        if all == true { return try await restoreAll(in: node, emit: emit) }
        let owner = try node.owner()
        guard let known = try? await choose(of: owner) else {
            try await owner.compareHistory(forReading: true)
            return try await restore(choose(of: owner), in: node, emit: emit)
        }
        guard known.isLatest else { return try await restore(known, in: node, emit: emit) }
        return try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await warnOfNewer(than: known.snapshot, of: owner, emit: emit) }
            var report = try await restore(known, in: node, emit: emit)
            if paths.isEmpty {
                let all = try await owner.context.catalog.allSnapshots()
                let meant = snapshot == "latest" ? all : all.filter { $0.notes.set == known.snapshot.notes.set }
                let others = RestorePlan.leftOut(by: known.snapshot, of: meant)
                report.leftOut = others.isEmpty ? nil : others
            }
            try await group.waitForAll()
            return report
        }
    }

    /// Members take some seconds to reconnect to a broker that has just started, as it has after a recovery.
    func awaitHolders(of owner: OwnerService, emit: @escaping Emit) async throws {
        guard owner.context.stores.attached.isEmpty, !owner.context.settings.isAlone else { return }
        let context = owner.context.with(owner.context.policy.restoring)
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
        let snapshots = try await owner.context.catalog.allSnapshots()
        let latest = try SnapshotChoice.named("latest", among: snapshots, now: owner.context.time.now)
        try await warnOfNewer(than: latest, of: owner, unlessKnown: false, emit: emit)
        var total = RestoreReport(
            snapshot: latest.id.description, takenAt: latest.createdAt.milliseconds, newer: 0, target: target, files: 0,
            unchanged: 0, bytes: 0, problems: 0, incomplete: 0, missed: 0, seconds: 0)
        let steps = RestorePlan.everything(in: snapshots)
        if snapshots.contains(where: \.isOfProgram), !steps.contains(where: \.snapshot.isOfProgram) {
            let text = "objects, uploaded databases and tables are not restored as files"
            emit(.note(NoteReport(isWarning: false, isNews: true, text: text)))
        }
        let replaced = RestorePlan.replaced(in: snapshots, by: steps)
        if !replaced.isEmpty {
            let named = replaced.suffix(10).map(\.id.short).joined(separator: ", ")
            let text =
                "skipped \(Wording.count(replaced.count, "older snapshot")) of folders that newer backups have: "
                + (replaced.count > 10 ? "…, " : "") + named
            emit(.note(NoteReport(isWarning: false, isNews: true, text: text)))
        }
        // Where snapshots overlap, the newest sets a folder's attributes: last if it replaces, and first if it does not.
        for index in overwrite ? steps.indices.reversed() : Array(steps.indices) {
            let step = steps[index]
            let overlap = Overlap(of: step, with: Array(steps[..<index]), owner)
            var superseded: Restore.Superseded?
            if let overlap { superseded = { await overlap.supersedes($0, isFolder: $1) } }
            let name = Wording.enumeration(RestorePlan.names(of: step, among: steps))
            if let refusal = refusal(of: step.snapshot, called: name) {
                total.problems += 1
                emit(.note(refusal))
                continue
            }
            do {
                let choice = SnapshotChoice(snapshot: step.snapshot, paths: step.paths)
                let report = try await restore(choice, without: superseded, in: node, emit: emit)
                for note in await overlap?.notes ?? [] { emit(.note(note)) }
                total.add(report, called: name, outdated: await overlap?.deletedCount ?? 0)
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

    /// - Parameter unlessKnown: `SnapshotChoice.warn` reports what is known without asking.
    func warnOfNewer(than snapshot: Snapshot, of owner: OwnerService, unlessKnown: Bool = true, emit: @escaping Emit)
        async throws
    {
        if unlessKnown, try await owner.historyProblem() != nil { return }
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
        let caveats = try await chosen.warn(owner, emit: emit)
        let accounts = try await accounts(of: chosen.snapshot, owner, emit: emit)
        let place = SystemPath.normalised(target.bytes)
        let (done, took) = try await owner.timed {
            do {
                return try await node.learningFromFailures {
                    try await owner.restore(
                        chosen.snapshot, chosen.paths, into: tree, observer: OperationEvent.observer(emit),
                        without: superseded, filter: filter, accounts: accounts, place: place)
                }
            } catch let stopped as RestoreStopped {
                throw Failure(
                    .failed, "restore stopped at \(PathText.text(place.appending(stopped.path))): \(stopped.reason)",
                    hint: stopped.reason.kind == .full
                        ? "free some space in \(target), then run the restore again to resume"
                        : "run the restore again to resume")
            }
        }
        let set = chosen.snapshot.notes.set
        let hasAllRoots = chosen.paths.isEmpty || Set(chosen.paths).isSuperset(of: chosen.snapshot.roots)
        let isWhole = hasAllRoots && filter == nil && done.problems == 0
        let shrunk = caveats.shrunk
        var report = RestoreReport(
            snapshot: chosen.snapshot.id.description, takenAt: chosen.snapshot.createdAt.milliseconds,
            newer: chosen.newer, target: target, files: done.files, unchanged: done.unchangedFiles, bytes: done.bytes,
            problems: done.problems, incomplete: done.incomplete, missed: chosen.snapshot.problems,
            seconds: took.inSeconds, wholeSets: isWhole && shrunk.isEmpty && !set.isEmpty ? [set] : nil,
            shrunk: shrunk.isEmpty ? nil : shrunk)
        report.kept = done.kept > 0 ? done.kept : nil
        if done.displaced > 0 {
            report.displaced = done.displaced
            report.displacedPaths = done.displacedPaths.compactMap { TreePath($0) }.map {
                RawText(bytes: place.appending($0))
            }
        }
        report.caveats = caveats.isEmpty ? nil : caveats
        if filter == nil, SystemPath.normalised(target.bytes).isEmpty {
            do { try await updateHold(after: done, of: chosen, isWhole: hasAllRoots, in: node) } catch {
                let text = "the schedule of \(set) may stay on hold: \(Failure(explaining: error).message)"
                emit(.note(NoteReport(isWarning: true, text: text)))
            }
        }
        if let advice = node.restoreAdvice(target, done.problems > 0) {
            emit(.note(NoteReport(isWarning: true, text: advice)))
        }
        return report
    }

    /// Says which owners have other numbers here, and returns what the restore is to do about them.
    private func accounts(of snapshot: Snapshot, _ owner: OwnerService, emit: Emit) async throws -> AccountMap {
        let map = await AccountMap(try await owner.browser.annex(of: snapshot), in: owner.context)
        let doubtful = map.changes.filter { mapsOwners != true || $0.local == nil }
        for change in doubtful.prefix(20) {
            let now = change.local.map { "has the number \($0) here" } ?? "does not exist here"
            let taker = change.takenBy.map { ", which belongs to \($0)" } ?? ""
            let remedy = change.local == nil ? "create the account, then restore" : "restore"
            let text =
                "\(change.kind.rawValue) \(change.name) \(now); its files keep the number \(change.saved)\(taker); \(remedy) with --owners names to go by name"
            emit(.note(NoteReport(isWarning: true, text: text)))
        }
        return mapsOwners == true ? map : AccountMap()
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
