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
    /// nil where no recovery can be rehearsed.
    package var rehearsalPorts: RehearsalPorts?
    package var runLog = RunLog()
    let rehearsing = RehearsalTurn()
    let turnstile = Turnstile()
    let stop = BackupStop()
    package let history = HistoryWatch()
    package let sources = SourceWatch()
    /// The state of the catalog when space was last sought for a store that cannot catch up.
    let freeingAttempts = Latest<[NodeID: FreeingAttempt]>([:])
    let copyMemory = CopyMemory()
    let replacements = Replacements()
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
        /// Those of all these whose disk does not respond now.
        package var stalled: @Sendable () -> [SystemPath] = { [] }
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
        context.destinations.update { $0.reconnectsUntil = context.time.uptime + plan.reconnectTime }
        context.destinations.memberName.set { friends.name(of: $0) }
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
        service.context = context.with(settings.covering(sets.all))
        service.browser = SnapshotBrowser(service.context)
        service.tree = tree
        service.folders = folders
        service.plan = plan
        service.redundancy = redundancy.renewed(for: service)
        return service
    }

    /// The context for work that own stores can do by themselves.
    func workContext(with settings: OwnerSettings? = nil) async -> OwnerContext {
        let base = settings.map { context.with($0) } ?? context
        return await base.with(base.client.policyWithStores())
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
        if work != .alone, work != .audit {
            // A command without a daemon may be the first to see a source that a recovery awaits.
            try await hearSources(observer: observer)
            try await context.requireAllSources()
        }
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

    package func timed<Value>(_ work: () async throws -> Value) async throws -> (Value, took: Duration) {
        let start = context.time.uptime
        let value = try await work()
        return (value, context.time.uptime - start)
    }
}
