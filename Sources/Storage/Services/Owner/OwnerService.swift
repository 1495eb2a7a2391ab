import QuloudCore
import QuloudMembership
import QuloudOwner
import QuloudRuntime
import QuloudSystem

/// What an owner's node does, over whatever ports it is given: `Turnstile` decides what waits for what. Commands, the schedule and the
/// simulation all come through here.
package struct OwnerService: Sendable {
    package internal(set) var context: OwnerContext
    package private(set) var tree: any SourceTree
    package private(set) var folders: OwnFolders
    package let sets: BackupSets
    package private(set) var browser: SnapshotBrowser
    package let background: Background
    package let board: WorkBoard
    /// Told what came of all work, whoever asked for it.
    package let logger: Logger
    package let extensions: ExtensionList
    /// What it does by itself while the node runs.
    package private(set) var plan: OwnerSchedule.Plan
    private let turnstile = Turnstile()
    private let stop = BackupStop()
    package let history = HistoryWatch()
    let witnesses = WitnessWatch()
    let friends: FriendBook
    private(set) var redundancy: RedundancyWatch
    let startedAt: Duration

    /// What is the same for every backup of this machine.
    package struct OwnFolders: Sendable {
        /// Directories that a backup never reads: this node's own data.
        package var own: [SystemPath] = []
        /// Where snapshots, or those directories, are mounted now.
        package var mounts: @Sendable () -> [SystemPath] = { [] }
        /// Patterns of the configuration.
        package var excludes: [String] = []
        package var home = HomeFolder()
        package var host = ""
        package init() {}
    }

    package init(
        _ context: OwnerContext, tree: any SourceTree, folders: OwnFolders = OwnFolders(),
        sets: BackupSets = BackupSets(), plan: OwnerSchedule.Plan = .init(), background: Background? = nil,
        board: WorkBoard? = nil, friends: FriendBook = FriendBook(), extensions: ExtensionList = ExtensionList(),
        logger: Logger = .silent
    ) {
        self.context = context.with(context.settings.covering(sets.all))
        self.friends = friends
        self.tree = tree
        self.folders = folders
        self.sets = sets
        self.plan = plan
        startedAt = context.time.uptime
        redundancy = RedundancyWatch(context.settings, sets.all)
        context.attendance.expectReconnects(until: context.time.uptime + plan.reconnectTime)
        self.extensions = extensions
        browser = SnapshotBrowser(context)
        self.board = board ?? WorkBoard(context.time)
        self.logger = logger
        self.background = background ?? Background(context.time, commands: sets.commands)
    }

    /// The same service with another configuration. Work that has begun goes on with this one.
    package func reconfigured(
        _ settings: OwnerSettings, tree: any SourceTree, folders: OwnFolders, plan: OwnerSchedule.Plan
    ) -> OwnerService {
        var service = self
        service.context = context.reconfigured(settings.covering(sets.all))
        service.browser = SnapshotBrowser(service.context)
        service.tree = tree
        service.folders = folders
        service.plan = plan
        service.redundancy = redundancy.renewed(for: service)
        return service
    }

    // MARK: What changes replicas

    /// - Parameters:
    ///   - source: where the paths are, if not on this machine.
    ///   - settings: other than the usual ones, for this backup.
    package func backup(
        _ task: BackupTask, from source: (any SourceTree)? = nil, with settings: OwnerSettings? = nil,
        observer: @escaping Observer
    ) async throws -> BackupResult {
        let tree = source ?? task.view(of: tree)
        let context = await (settings.map(context.with) ?? context).makingDoWithStores()

        var task = task
        task.isRereadable = source == nil
        do {
            return try await takingTurns(.backup, for: task.series, named: task.notes.set, observer) {
                [task] observer, turn in
                try await history.watching {
                    try await Backup(context, tree: tree, turn: turn, stop: stop, observer: observer).run(task)
                }
            }
        } catch is BackupStopped {
            // It ends with all other work, so that it does not count as a failure.
            await untilCancelled()
            throw CancellationError()
        }
    }

    /// Before the node stops: has running backups make a checkpoint. They then wait to be cancelled.
    package func checkpointBackups() async {
        guard await !stop.ask(context.time) else { return }
        logger.tellFailure(
            of: "checkpoint", Failure(.partly, "the holders did not take it in time"),
            saying: "a backup was stopped without a new partial snapshot; the next one resumes it")
    }

    /// While the broker is away, it checks the holders that have a link and does not wait for the others.
    /// - Parameters:
    ///   - wanted: leaves out chunks for which it is false.
    ///   - fromSource: asks for a per-chunk proof wherever the source is unchanged.
    package func audit(
        _ scope: Audit.Scope, only wanted: (@Sendable (ChunkID) -> Bool)? = nil, fromSource: Bool = false,
        observer: @escaping Observer
    ) async throws -> AuditResult {
        let context = await context.makingDoWithStores()
        let (result, took) = try await timed {
            try await taking(.audit, observer) { observer in
                try await Audit(context.withoutWaiting, tree: tree, fromSource: fromSource, observer: observer)
                    .run(scope, only: wanted)
            }
        }
        await tell(result, took)
        return result
    }

    package func heal(isRoutine: Bool = false, observer: @escaping Observer) async throws -> HealResult {
        let (result, took) = try await timed {
            try await takingTurns(.healing, observer) { observer, turn in
                try await history.watching {
                    try await raiseRedundancy(isRoutine: isRoutine)
                    let result = try await Heal(context, tree: tree, turn: turn, observer: observer).run()
                    // Where there is nothing to do nothing was compared, and what is known of the history stands.
                    if result.chunks == 0 { try await HistoryGuard(context).check() }
                    return result
                }
            }
        }
        tell(result, took)
        return result
    }

    /// Forgets those of the snapshots that are not pinned by the time the history is written.
    /// - Returns: them, and how many holders keep the head that says so.
    @discardableResult
    package func forget(
        _ snapshots: Set<SnapshotID>, observer: @escaping Observer
    ) async throws -> (forgotten: Set<SnapshotID>, headCopies: Int) {
        let result = try await writeHistory(.forget(snapshots), observer: observer)
        logger.tell(
            .snapshotsForgotten, "forgot \(Wording.count(result.0.count, "snapshot"))",
            [.snapshots: .integer(result.0.count)])
        return result
    }

    /// Copies a holder's chunks elsewhere if some could not be restored without it. Returns how many still could not.
    package func evacuate(_ node: NodeID, with others: Set<NodeID> = [], observer: @escaping Observer) async throws
        -> Int
    {
        guard try await context.catalog.nextAudits()[node] != nil else { return 0 }
        _ = try await lookAround()
        let going = others.union([node])
        // Nothing has to wait for a running backup if the holder can be spared.
        guard try await RestoreSurvey(context, without: going).counter.unrestorableChunks(on: node) > 0 else {
            if try await context.catalog.headKeepers().subtracting(going).isEmpty { try await publishHead() }
            return 0
        }
        return try await takingTurns(.healing, observer) { observer, turn in
            try await history.watching {
                try await Heal(context, tree: tree, turn: turn, observer: observer).evacuate(node, with: others)
            }
        }
    }

    /// Runs what writes history and nothing else, after a look whether this catalog has the newest.
    /// - Parameter other: looks with this context, such as one that does not wait for the broker.
    package func changingHistory<Value: Sendable>(
        in other: OwnerContext? = nil, _ observer: @escaping Observer,
        _ change: @escaping @Sendable () async throws -> Value
    ) async throws -> Value {
        try await taking(.history, observer) { _ in
            try await history.watching {
                try await HistoryGuard(other ?? context).check()
                return try await change()
            }
        }
    }

    /// Writes one change of the history, and offers the new head to the holders.
    @discardableResult
    func writeHistory(
        _ change: HistoryWriter.Change, observer: @escaping Observer
    ) async throws -> (forgotten: Set<SnapshotID>, headCopies: Int) {
        try await changingHistory(observer) { () async throws -> (forgotten: Set<SnapshotID>, headCopies: Int) in
            let written = try await HistoryWriter(context).write(change)
            return (written.forgotten, try await HeadKeeper(context).spread(written.head).kept.count)
        }
    }

    /// Returns how many of its chunks are gone for good.
    package func bringBack(_ snapshot: Snapshot, observer: @escaping Observer) async throws -> Int {
        try await taking(.history, observer) { _ in
            let missing = try await history.watching { try await BringBack(context.forNewWork()).run(snapshot) }
            try await raiseRedundancy(afterLearning: [snapshot])
            return missing
        }
    }

    /// - Parameter dropsUnfinished: also drops what interrupted or failed backups uploaded since the newest snapshot.
    package func prune(
        isDry: Bool, dropsUnfinished: Bool = false, observer: @escaping Observer
    ) async throws -> PruneResult {
        if context.releaseLock.isSuspended.value {
            observer(.note(Note(.workWaits, "waiting for the check of the catalog to finish")))
            try await context.releaseLock.isSuspended.wait { !$0 }
        }
        let (result, took) = try await timed {
            try await taking(.pruning, observer) { _ in
                try await history.watching {
                    try await Prune(context.forNewWork(), running: turnstile.subjects(of: .backup)).run(
                        isDry: isDry, dropsUnfinished: dropsUnfinished)
                }
            }
        }
        if !isDry { tell(result, took) }
        return result
    }

    /// From now on new data of a vault is sealed with new keys.
    /// - Parameter takingEarlier: see `Vaults.rotate`.
    package func rotate(_ vault: String, takingEarlier: Bool = false, observer: @escaping Observer) async throws {
        try await changingHistory(observer) {
            try await context.vaults.rotate(vault, takingEarlier: takingEarlier)
            let written = try await HistoryWriter(context).write(.keep)
            _ = try await HeadKeeper(context).spread(written.head)
        }
    }

    /// Gives the owner other keys. This service has the old ones still, and is to do nothing more.
    package func changeRoot(to keys: OwnerKeys, observer: @escaping Observer) async throws -> HeadCopies {
        try requireRight()
        return try await taking(.alone, observer) { _ in
            let copies = try await RootChange(context.forNewWork(), to: keys).run()
            try await announce(.rootChanged)
            return copies
        }
    }

    /// Moves what is there into the newest epoch of a vault.
    package func reseal(_ vault: String, observer: @escaping Observer) async throws -> ResealResult {
        let result = try await taking(.resealing, observer) { _ in
            try await history.watching {
                let isAnnounced = try await context.vaults.all().current(vault)?.takesEarlier == true
                let result = try await Reseal(context.forNewWork(), tree: tree) { settings(of: $0) }.run(vault) {
                    var moved = ResealResult()
                    for one in extensions.all { moved.add(try await one.reseal(vault, of: self)) }
                    return moved
                }
                // A recovered machine would take the move for unfinished, and its next rotation would make no new keys.
                if isAnnounced { try await HeadKeeper(context).spread(HistoryWriter(context).write(.keep).head) }
                return result
            }
        }
        let (snapshots, chunks) = (Wording.count(result.snapshots, "snapshot"), Wording.count(result.chunks, "chunk"))
        logger.tell(
            .snapshotsResealed, "re-encrypted \(snapshots) (\(chunks)) in vault \(vault)",
            [.snapshots: .integer(result.snapshots), .chunks: .integer(result.chunks), .vault: .string(vault)])
        return result
    }

    /// Makes the catalog anew from what holders keep.
    /// - Parameters: see `Recover`.
    package func recover(
        withoutList: Bool = false, withForgotten: Bool = false, members: @escaping @Sendable () -> Set<NodeID> = { [] },
        observer: @escaping Observer,
        early: @escaping @Sendable ([Snapshot]) async throws -> Void = { _ in }
    ) async throws -> RecoverResult {
        try await taking(.alone, observer) { observer in
            let recovery = Recover(
                context, observer: observer, withoutList: withoutList, withForgotten: withForgotten, members: members,
                early: early)
            let result = try await history.watching { try await recovery.run() }
            try await context.noteRecovery()
            try await raiseRedundancy(afterLearning: context.catalog.allSnapshots())
            return result
        }
    }

    /// To change anything, which a machine that only reads does not have.
    package func requireRight() throws(Failure) {
        guard !context.settings.readsOnly else {
            throw Failure(
                .usage, "this node is read-only: it can only browse and restore another machine's backups",
                hint: "run this on the other machine, or give this one its own recovery phrase with "
                    + "`quloud init --data-dir DIR`")
        }
    }

    /// For work that is done in one piece.
    package func taking<Value: Sendable>(
        _ work: OwnerWork, _ observer: @escaping Observer, _ body: @Sendable (@escaping Observer) async throws -> Value
    ) async throws -> Value {
        try await takingTurns(work, observer) { observer, _ in try await body(observer) }
    }

    func takingTurns<Value: Sendable>(
        _ work: OwnerWork, for series: Series? = nil, named set: String = "", _ observer: @escaping Observer,
        _ body: @Sendable (@escaping Observer, Turn) async throws -> Value
    ) async throws -> Value {
        if work != .alone { try requireRight() }
        @Sendable func waiting(for other: OwnerWork) {
            observer(.note(Note(.workWaits, "waiting for \(other.description) to finish")))
        }
        guard let kind = work.kind else {
            return try await turnstile.taking(work, waiting: waiting) { try await body(observer, $0) }
        }
        return try await board.showing(kind, set, to: observer) { shown in
            try await turnstile.taking(work, of: series?.key ?? "") { other in
                shown.waits(for: other)
                waiting(for: other)
            } resting: { other in
                shown.waits(for: other)
            } _: { turn in
                shown.waits(for: nil)
                return try await body(shown.observer, turn)
            }
        }
    }

    /// Learns what another machine has backed up since.
    package func follow(observer: @escaping Observer) async throws {
        do { try await compareHistory() } catch is HistoryError { _ = try await recover(observer: observer) }
    }

    // MARK: What goes on beside everything

    package func restore(
        _ snapshot: Snapshot, _ paths: [TreePath], into target: any RestoreTree, observer: @escaping Observer,
        namedMax: Int = 100, without superseded: Restore.Superseded? = nil, filter: RestoreFilter? = nil,
        accounts: AccountMap = AccountMap()
    ) async throws -> RestoreProgress {
        try requireStore()
        let context = await context.makingDoWithStores()
        let (result, took) = try await timed {
            try await board.showing(.restore, snapshot.notes.set, to: observer) { shown in
                try await Restore(
                    context, target: target, observer: shown.observer, namedMax: namedMax, accounts: accounts
                )
                .run(snapshot, select: paths, without: superseded, filter: filter)
            }
        }
        tell(result, of: snapshot, took)
        await note(
            .snapshotRestored(
                SnapshotRecord(snapshot), files: UInt64(clamping: result.files), bytes: UInt64(clamping: result.bytes),
                failed: UInt64(clamping: result.problems)))
        return result
    }

    /// Returns how many leases were renewed.
    package func renewLeases(isRoutine: Bool = false) async throws -> Int {
        let renewed = try await RenewLeases(context, isRoutine: isRoutine).run()
        if renewed > 0 {
            logger.tell(
                .leasesRenewed, "renewed the leases on \(Wording.count(renewed, "replica"))",
                [.replicas: .integer(renewed)])
        }
        return renewed
    }

    /// Asks holders to let go of what nobody wants any more.
    package func release(isRoutine: Bool = false) async throws -> Releases {
        let result = try await history.watching { try await ReleaseChunks(context, isRoutine: isRoutine).run() }
        if result.released > 0 {
            logger.tell(
                .copiesReleased,
                "holders released \(Wording.count(result.released, "replica")) that no snapshot needs",
                [.replicas: .integer(result.released)])
        }
        return result
    }

    /// Meets new holders, and counts the silence of those that do not answer.
    package func lookAround(isRoutine: Bool = false) async throws -> Roll {
        let roll = try await RollCall(context, isRoutine: isRoutine).run()
        for (node, replicas) in roll.givenUp { await tell(givenUp: node, replicas) }
        if !context.settings.readsOnly { try await HistoryGuard(context).checkRestarted() }
        return roll
    }

    /// Whether holders that are leaving have something of this owner's yet.
    func hasCopiesToMove() async throws -> Bool {
        let leaving = Set(context.attendance.leaving.keys)
        guard !leaving.isEmpty else { return false }
        let holding = try await Set(context.catalog.nextAudits().keys).union(context.catalog.pendingReleases().keys)
        return !leaving.isDisjoint(with: holding)
    }

    /// Nodes that may not log in any more: what they have counts no longer, and is placed elsewhere. Returns how many copies there were.
    package func giveUp(_ nodes: Set<NodeID>) async throws -> Int {
        try await RollCall(context).expel(nodes)
    }

    /// - Parameter forReading: while the broker is away, the linked holders will do.
    package func compareHistory(forReading: Bool = false) async throws {
        let context = forReading ? await context.makingDoWithStores().withoutWaiting : context
        try await history.watching { try await HistoryGuard(context).check() }
    }

    /// Holders that joined since the last backup are to keep the head too; never that of an old catalog.
    package func publishHead(isRoutine: Bool = false) async throws {
        try await history.watching {
            try await HistoryGuard(context).check()
            // Asking is answered from memory, but a holder writes what it is given.
            let isEverywhere = try await context.holdingNodes().isSubset(of: context.catalog.headKeepers())
            if isRoutine, context.isQuietTime, isEverywhere { return }
            if let head = try await context.catalog.head() { try await HeadKeeper(context).spread(head) }
            try await announce(.headPublished)
        }
    }

    // MARK: For operations

    package func timed<Value>(_ work: () async throws -> Value) async throws -> (Value, took: Duration) {
        let start = context.time.uptime
        let value = try await work()
        return (value, context.time.uptime - start)
    }

    /// - Parameters:
    ///   - paths: as somebody named them: absolute.
    ///   - patterns: besides those of the configuration.
    ///   - caseless: further patterns, which ignore letter case.
    func task(backingUp paths: [[UInt8]], without patterns: [[UInt8]], orAnyCaseOf caseless: [[UInt8]] = []) async
        -> BackupTask
    {
        var task = BackupTask([])
        for path in paths {
            do throws(TreeError) {
                task.paths.append(try await tree.resolve(path))
            } catch {
                task.unreadable.append(RootUnreadable(path: path, error: error))
            }
        }
        let exact = folders.excludes.map { Array($0.utf8) } + patterns
        for (index, source) in (exact + caseless).enumerated() {
            var pattern = ExcludePattern(folders.home.expanding(pattern: source), ignoresCase: index >= exact.count)
            // Folders are named by the places that their links lead to: so are patterns.
            if let folder = pattern.absoluteFolder {
                pattern = pattern.leading(to: await tree.resolvePresent(folder.isEmpty ? [UInt8(ascii: "/")] : folder))
            }
            task.excludes.append(pattern)
        }
        task.host = folders.host
        task.own = folders.own + folders.mounts()
        return task
    }
}
