import QuloudCore
import QuloudCrypto
import QuloudHolder
import QuloudOwner
import QuloudPresentation
import QuloudSystem
import QuloudTestKit
import Synchronization
import Testing

@testable import QuloudServices

/// An owner and its holders in one process, used through the operations that commands call.
final class Home {
    struct Holder {
        let keys: NodeKeys
        let index: InMemoryChunkIndex
        let blobs: InMemoryBlobStore
        let connection: SimulatedConnection
        let service: HolderService
        let isBucket: Bool
        fileprivate let work: Task<Void, Never>

        var label: String { service.context.settings.label }
    }

    static let day: Duration = .seconds(86_400)
    static let machine = TokenBench.bytes(9)

    let time = TestTime.virtual
    let fabric: SimulatedFabric
    let disks: SleepingDisks
    let tree = InMemoryTree()
    /// What restores write to.
    let target = InMemoryTree()
    let commands = ScriptedCommands()
    let databases: InMemoryDatabases
    let rehearsal = RehearsalMachine()
    /// What `--stdin` reads.
    let input = Latest<[UInt8]>([])
    var settings = OwnerSettings()
    var sets: [BackupSet] = []
    var extensions = ExtensionList()
    var accounts = ListedAccounts()
    private(set) var holders: [Holder] = []
    private(set) var catalog = InMemoryOwnerCatalog()
    /// The warnings of the last operation.
    private(set) var warnings: [String] = []
    private var journal = EventJournal()
    private var running: NodeServices?
    private var seed: UInt64 = 0

    private init() {
        fabric = SimulatedFabric(time: time)
        disks = SleepingDisks(time)
        databases = InMemoryDatabases(tree)
        fabric.intercept { [disks] in disks.fate(of: $0) ?? .pass }
    }

    /// Every holder gets a copy. The set "home" has `/home`, and keeps only its newest snapshot.
    static func with(holders count: Int = 1, _ body: (Home) async throws -> Void) async throws {
        let home = Home()
        defer { home.end() }
        home.settings.quorum = max(count, 1)
        var set = BackupSet(name: "home", paths: ["/home"])
        (set.keep.last, set.before) = (1, "dump | gzip >db.gz")
        home.sets = [set]
        SourceLoss.fill("/home", in: home.tree)
        for _ in 0..<count { try await home.addHolder() }
        try await body(home)
    }

    private func end() {
        for holder in holders {
            #expect(holder.service.context.counters.values.dropped[MessageError.oversized.rawValue] == nil)
            holder.work.cancel()
        }
        fabric.close()
    }

    // MARK: Holders

    func addHolder(isBucket: Bool = false, _ edit: (inout HolderSettings) -> Void = { _ in }) async throws {
        var settings = HolderSettings()
        (settings.reserveFreeBytes, settings.label) = (0, "friend\(holders.count + 1)")
        edit(&settings)
        let keys = try TokenBench.keys(UInt8(holders.count + 1))
        holders.append(try await start(keys, InMemoryChunkIndex(), InMemoryBlobStore(), settings, isBucket: isBucket))
    }

    /// Restarts a holder with what it stored at another time.
    func restart(holder place: Int, index: InMemoryChunkIndex, blobs: InMemoryBlobStore) async throws {
        let old = holders[place]
        old.work.cancel()
        await old.work.value
        holders[place] = try await start(old.keys, index, blobs, old.service.context.settings, isBucket: old.isBucket)
    }

    private func start(
        _ keys: NodeKeys, _ index: InMemoryChunkIndex, _ blobs: InMemoryBlobStore, _ settings: HolderSettings,
        isBucket: Bool
    ) async throws -> Holder {
        let connection = fabric.holder(keys.id)
        let context = HolderContext(
            keys: keys, index: index, heads: index, blobs: isBucket ? BucketLike(blobs) : blobs, fabric: connection,
            time: time,
            entropy: entropy(), settings: settings, isOwn: { _ in false }, note: { _ in })
        let service = HolderService(context, scrubWithin: Self.day * 30, logger: .silent)
        let serving = Promise<Void>()
        let work = Task { _ = await service.run { serving.fulfil(.success(())) } }
        try await serving.value()
        return Holder(
            keys: keys, index: index, blobs: blobs, connection: connection, service: service, isBucket: isBucket,
            work: work)
    }

    private func entropy() -> SeededEntropy {
        seed += 1
        return SeededEntropy(seed: seed)
    }

    // MARK: The owner

    /// The next operation starts the node anew, with `settings` and `sets`.
    func restart() { running = nil }

    /// Only the recovery phrase is left.
    func loseMachine() { (running, catalog, journal) = (nil, InMemoryOwnerCatalog(), EventJournal()) }

    func node() async throws -> NodeServices {
        if let running { return running }
        try await catalog.setQuorum(to: settings.quorum)
        settings.machine = Self.machine
        let id = try TokenBench.keys(100).id
        let context = OwnerContext(
            keys: try OwnerKeys(root: SecretBytes(copying: TokenBench.bytes(8))), catalog: catalog,
            fabric: fabric.owner(as: id),
            time: time, entropy: entropy(), settings: settings, ownNode: id, databases: databases, accounts: accounts)
        var owner = OwnerService(
            context, tree: tree, sets: BackupSets(sets, commands: commands), extensions: extensions)
        owner.rehearsalPorts = rehearsal.ports
        let unused = Failure(.notFound, "this node has no such part")
        var node = NodeServices(
            node: id, dataDirectory: "/data", isRunning: true, owner: { [owner] in owner },
            openTarget: { [target, tree] (folder, overwrite) throws(TreeError) in
                (folder.isEmpty ? tree : target).restoring(
                    into: String(decoding: folder, as: UTF8.self), overwrite: overwrite)
            },
            openScratch: { (_, _) throws(TreeError) in throw TreeError(.failed, unused.message) },
            openStream: { [input, time] in OneFileTree(input.value, at: $0.path, now: time.now) },
            openStore: { _ in throw unused }, holderStatus: { nil }, machineStatus: { MachineStatus() })
        (node.now, node.journal) = ({ [time] in time.now }, journal)
        running = node
        return node
    }

    @discardableResult
    func perform<Wanted: Operation>(_ operation: Wanted) async throws -> Wanted.Report {
        try await list(operation).report
    }

    func list<Wanted: Operation>(_ operation: Wanted) async throws -> (report: Wanted.Report, entries: [EntryReport]) {
        let seen = Mutex<(warnings: [String], entries: [EntryReport])>(([], []))
        defer { warnings = seen.withLock { $0.warnings } }
        let report = try await node().perform(operation) { event in
            if case .entries(let more) = event { seen.withLock { $0.entries += more } }
            if case .note(let note) = event, note.isWarning {
                seen.withLock { $0.warnings.append("\(note.subject): \(note.text)") }
            }
        }
        return (report, seen.withLock { $0.entries })
    }

    @discardableResult
    func backUp(_ set: String = "home") async throws -> BackupReport { try await perform(BackupRequest(set: set)) }

    /// One liveness check.
    func lookAround() async throws { _ = try await node().owner().lookAround() }

    func findings() async throws -> [Finding] {
        try await perform(StatusRequest()).examined(TimeText(now: time.now.milliseconds, isUTC: true)).findings
    }

    func alarms() async throws -> [Finding] { try await findings().filter { $0.severity >= .attention } }

    func snapshots() async throws -> [String] { try await perform(SnapshotsRequest()).map(\.id) }

    /// Restores into an empty folder, and returns the files by their original paths.
    func restored(_ snapshot: String = "latest", all: Bool = false) async throws -> [String: [UInt8]] {
        target.remove("/out")
        var request = RestoreRequest(snapshot: snapshot, paths: [], target: "/out", overwrite: false)
        request.all = all
        try await perform(request)
        return target.files(below: "/out")
    }

    func strike(_ loss: SourceLoss) { loss.strike("/home", in: tree, at: time.now.seconds + 1) }
}

extension InMemoryTree {
    func files(below folder: String) -> [String: [UInt8]] {
        Dictionary(
            uniqueKeysWithValues: sketch(folder).filter { $0.value.kind == .file }.map {
                ("/" + $0.key, $0.value.content)
            })
    }
}

final class ScriptedCommands: CommandRunner {
    /// By command. Any other succeeds in silence.
    let outcomes = Latest<[String: (status: Int, output: String)]>([:])
    let runs = Latest(0)
    let lastVariables = Latest<[String: String]>([:])

    func run(_ command: String, variables: [String: String], timeout: Duration) -> CommandReport {
        runs.update { $0 += 1 }
        lastVariables.set(variables)
        let outcome = outcomes.value[command] ?? (0, "")
        return CommandReport(command: command, status: outcome.status, isTimedOut: false, output: outcome.output)
    }
}

func testBytes(_ count: Int, seed: UInt64 = 1) -> [UInt8] { SeededEntropy(seed: seed).bytes(count) }

struct ListedAccounts: Accounts {
    var users: [UInt32: String] = [:]

    func names(of numbers: Set<UInt32>, _ kind: AccountKind) -> [UInt32: String] {
        users.filter { kind == .user && numbers.contains($0.key) }
    }

    func numbers(of names: Set<String>, _ kind: AccountKind) -> [String: UInt32] {
        Dictionary(uniqueKeysWithValues: users.filter { kind == .user && names.contains($0.value) }.map { ($1, $0) })
    }
}
