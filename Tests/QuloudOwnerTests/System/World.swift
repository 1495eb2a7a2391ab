import QuloudCore
import QuloudCrypto
import QuloudFixtures
import QuloudHolder
import QuloudOwner
import QuloudSharing
import QuloudTestKit
import Testing

/// A whole fabric in one process: a simulated broker, holders and owners with all that they keep in memory.
final class World: Sendable {
    let time = TestTime.virtual
    let fabric: SimulatedFabric
    /// Every byte that crossed the fabric.
    let crossings = Shared<[Crossing]>([])
    private let running = Shared<[TestHolder]>([])
    private let allowsOversized = Shared(false)

    private init() {
        fabric = SimulatedFabric(time: time)
        let crossings = crossings
        fabric.tap { crossing in crossings.withLock { $0.append(crossing) } }
    }

    /// Runs `body` in a world with some holders, numbered from 1.
    static func with(
        holders count: Int, _ body: (World, [TestHolder]) async throws -> Void
    ) async throws {
        let world = World()
        var holders: [TestHolder] = []
        for number in 0..<count { holders.append(try await world.join(UInt8(number + 1))) }
        do {
            try await body(world, holders)
        } catch {
            await world.end()
            throw error
        }
        await world.end()
    }

    /// A further holder.
    /// - Parameter time: its clocks; those of the world if not given.
    func join(
        _ number: UInt8, time: (any TimeSource)? = nil, edit: (inout HolderSettings) -> Void = { _ in },
        store: (any BlobStore) -> any BlobStore = { $0 }
    ) async throws -> TestHolder {
        let holder = try TestHolder(number, in: self, time: time ?? self.time, edit: edit, store: store)
        running.withLock { $0.append(holder) }
        await fabric.waitUntilServing([holder.id])
        return holder
    }

    /// - Parameters:
    ///   - catalog: what it knows already; nothing if not given.
    ///   - connection: that of another owner, to be the same member.
    func owner(
        _ root: UInt8 = 1, catalog: InMemoryOwnerCatalog = InMemoryOwnerCatalog(), ownNode: NodeID? = nil,
        connection: SimulatedConnection? = nil, entropy: any Entropy = SystemEntropy(),
        edit: (inout OwnerSettings) -> Void = { _ in }
    ) throws -> TestOwner {
        try TestOwner(
            root, catalog, connection ?? fabric.owner(), in: self, ownNode: ownNode, entropy: entropy, edit: edit)
    }

    /// Otherwise the test fails if a holder has refused a request as too large.
    func expectOversizedRequests() { allowsOversized.withLock { $0 = true } }

    private func end() async {
        for holder in running.value where !allowsOversized.value {
            #expect(holder.context.counters.values.dropped[MessageError.oversized.rawValue] == nil)
        }
        for holder in running.value { await holder.stop() }
        // What cheats and watches holds on to what it was given to: nothing of a world is to outlive it.
        for holder in running.value {
            holder.cheat.withLock { $0 = nil }
            holder.isOwnMailbox.withLock { $0 = { _ in false } }
        }
        fabric.close()
    }
}

/// A holder with its services running.
final class TestHolder: Sendable {
    typealias Answer = @Sendable (Question) async -> [UInt8]?
    let keys: NodeKeys
    let index = InMemoryChunkIndex()
    let witnessing = InMemoryWitnessStore()
    let deeds = InMemoryDeedStore()
    let blobs = InMemoryBlobStore()
    let connection: SimulatedConnection
    let context: HolderContext
    let isOwnMailbox = Shared<@Sendable (MailboxID) async -> Bool>({ _ in false })
    /// Takes the place of the honest answer, which it is given to use.
    let cheat = Shared<(@Sendable (Question, _ honest: Answer) async -> [UInt8]?)?>(nil)
    /// What answers questions, unless the holder cheats.
    let honest: AnswerQuestions
    private let tasks: Shared<[Task<Void, Never>]>

    var id: NodeID { keys.id }

    fileprivate init(
        _ number: UInt8, in world: World, time: any TimeSource, edit: (inout HolderSettings) -> Void,
        store: (any BlobStore) -> any BlobStore
    ) throws {
        keys = try NodeKeys(secret: SecretBytes(copying: [UInt8](repeating: number, count: 32)))
        connection = world.fabric.holder()
        var settings = HolderSettings()
        settings.capacityBytes = 1 << 32
        settings.reserveFreeBytes = 0
        settings.label = "holder \(number)"
        edit(&settings)
        let isOwn = isOwnMailbox
        context = HolderContext(
            keys: keys, index: index, heads: index, blobs: store(blobs), fabric: connection, time: time,
            entropy: SeededEntropy(seed: UInt64(number)), settings: settings,
            isOwn: { await isOwn.value($0) }, witnessing: witnessing,
            requestHandlers: { [sharing = SharingExtension(trustee: Trustee(keys, over: deeds) { _ in })] in
                sharing.requestHandlers
            },
            note: { _ in })
        let (context, connection, cheat, id) = (context, connection, cheat, keys.id)
        let honest = AnswerQuestions(context)
        self.honest = honest
        tasks = Shared([
            Task { await AcceptChunks(context).run() },
            Task {
                try? await connection.serve(as: id) { question in
                    guard let cheat = cheat.value else { return await honest.answer(question) }
                    return await cheat(question) { await honest.answer($0) }
                }
            },
        ])
    }

    func stop() async {
        for task in tasks.value { task.cancel() }
        for task in tasks.value { await task.value }
    }

    /// Goes on answering, and takes no more chunks.
    func stopAccepting() async {
        tasks.value[0].cancel()
        await tasks.value[0].value
    }

    func holdings() async throws -> [Holding] { try await index.holdings(after: nil, limit: 100_000) }

    /// Loses all blobs and goes on answering.
    func deleteBlobs(_ count: Int = .max) async throws {
        blobs.lose(Array(try await blobs.names(after: nil, limit: 100_000).prefix(count)))
    }
}

/// An owner with a catalog and files of its own.
struct TestOwner: Sendable {
    let context: OwnerContext
    let catalog: InMemoryOwnerCatalog
    let connection: SimulatedConnection
    let tree: InMemoryTree
    let notes = Shared<[Note]>([])
    let time: TestTime
    let databases: InMemoryDatabases

    fileprivate init(
        _ root: UInt8, _ catalog: InMemoryOwnerCatalog, _ connection: SimulatedConnection, in world: World,
        ownNode: NodeID?, entropy: any Entropy,
        edit: (inout OwnerSettings) -> Void
    ) throws {
        var settings = OwnerSettings()
        edit(&settings)
        self.catalog = catalog
        self.connection = connection
        tree = InMemoryTree()
        databases = InMemoryDatabases(tree)
        time = world.time
        context = OwnerContext(
            keys: try Fixture.owner([UInt8](repeating: root, count: 32)), catalog: catalog, fabric: connection,
            time: world.time, entropy: entropy, settings: settings, ownNode: ownNode, databases: databases)
    }

    private var observer: Observer {
        { [notes] activity in
            if case .note(let note) = activity { notes.withLock { $0.append(note) } }
        }
    }

    @discardableResult
    func backup(
        _ paths: [String] = ["/home"], _ edit: (inout BackupTask) -> Void = { _ in }
    ) async throws -> BackupResult {
        var task = BackupTask(paths.map { InMemoryTree.path($0) })
        task.label = "label"
        task.host = "host"
        edit(&task)
        return try await Backup(context, tree: tree, observer: observer).run(task)
    }

    /// What a restore of all of it, or of some paths, gives.
    func restore(_ snapshot: Snapshot, select: [String] = []) async throws -> [String: InMemoryTree.Sketch] {
        let target = InMemoryTree()
        _ = try await Restore(context, target: target.restoring(into: "/out"), observer: observer).run(
            snapshot, select: select.compactMap { TreePath(Array($0.utf8)) })
        return target.sketch("/out")
    }

    /// What a whole restore of `/home` is to give.
    var original: [String: InMemoryTree.Sketch] { tree.sketch("/").filter { $0.key.hasPrefix("home") } }

    func audit(_ scope: Audit.Scope = .all(on: nil)) async throws -> AuditResult {
        try await Audit(context, tree: tree, observer: observer).run(scope)
    }
    /// As the schedule does every hour.
    func lookAround(after pause: Duration) async throws -> Roll {
        live(pause)
        return try await RollCall(context).run()
    }
    func heal() async throws -> HealResult { try await Heal(context, tree: tree, observer: observer).run() }
    func recover(withoutList: Bool = false, withForgotten: Bool = false) async throws -> RecoverResult {
        try await Recover(context, observer: observer, withoutList: withoutList, withForgotten: withForgotten).run()
    }

    func forget(_ snapshots: Snapshot...) async throws {
        let written = try await HistoryWriter(context).write(.forget(Set(snapshots.map(\.id))))
        try await HeadKeeper(context).spread(written.head)
    }
    func prune(isDry: Bool = false) async throws -> PruneResult { try await Prune(context).run(isDry: isDry) }
    func release() async throws -> Releases { try await ReleaseChunks(context).run() }

    func handles(of chunks: [ChunkID]) async throws -> [ChunkHandle] {
        let known = try await catalog.chunks(chunks)
        return chunks.compactMap { known[$0]?.handle }
    }
    func handle(of chunk: ChunkID) async throws -> ChunkHandle {
        try await handles(of: [chunk]).first ?? ChunkHandle(chunk, in: context.keys.own.epoch)
    }

    /// Nodes with a counting replica, for each chunk.
    func replicaMap() async throws -> [ChunkID: Set<NodeID>] {
        var map: [ChunkID: Set<NodeID>] = [:]
        for replica in try await catalog.replicas(after: nil, on: nil, limit: 100_000) {
            map[replica.chunk, default: []].insert(replica.node)
        }
        return map
    }

    /// Waits while notes of an earlier moment must become old enough to be remembered, and for much longer things.
    func pass(_ duration: Duration) { time.pass(duration) }
    func live(_ duration: Duration) { time.live(duration) }
}

/// A wall clock that is off, by more or less whenever a test says so.
struct ShiftedTime: TimeSource {
    let base: any TimeSource
    private let lead: Shared<Duration>
    init(base: any TimeSource, by lead: Duration) {
        self.base = base
        self.lead = Shared(lead)
    }
    func shift(to lead: Duration) { self.lead.withLock { $0 = lead } }
    var now: Timestamp { base.now.advanced(by: lead.value) }
    var uptime: Duration { base.uptime }
    func sleep(for duration: Duration) async throws { try await base.sleep(for: duration) }
}

extension TestOwner {
    /// Its context on a machine with another clock.
    func context(with time: any TimeSource) -> OwnerContext {
        OwnerContext(
            keys: context.keys, catalog: catalog, fabric: connection, time: time, entropy: context.entropy,
            settings: context.settings, ownNode: context.ownNode)
    }
}

/// Fresh randomness: nonces must not repeat between owners and runs.
struct SystemEntropy: Entropy {
    func bytes(_ count: Int) -> [UInt8] { RandomSource.bytes(count) }
}

extension InMemoryTree {
    /// A folder with everything that a file system has, some megabytes of it.
    func fillHome(seed: UInt64 = 1) {
        makeDirectory("/home/empty folder")
        write("/home/empty", [])
        write("/home/one", [7])
        for number in 0..<200 { write("/home/small/\(number).txt", testText(50 + number * 37)) }
        for number in 0..<20 {
            write("/home/medium/\(number)", testBytes(20_000 + number * 4000, seed: seed + UInt64(number)))
        }
        write("/home/large", testBytes(2_500_000, seed: seed + 100))
        write("/home/text", testText(900_000))
        write("/home/copy of large", testBytes(2_500_000, seed: seed + 100))
        writeSparse(
            "/home/sparse", size: 5_000_000, pieces: [(4096, testBytes(300_000, seed: seed)), (4_900_000, [1, 2, 3])])
        symlink("/home/link", to: "../elsewhere")
        link("/home/small/hard link", to: "/home/large")
        special("/home/pipe")
        special("/home/socket", .socket)
        special("/home/null", .characterDevice(DeviceNumber(major: 1, minor: 3)))
        write(
            "/home/attributes", [1, 2],
            EntryAttributes(
                mode: 0o4751, user: 33, group: 44, modifiedSeconds: -1, modifiedNanoseconds: 5,
                xattrs: [ExtendedAttribute(name: Array("user.x".utf8), value: [0, 255])]))
    }
}

extension OwnerSettings {
    /// Each chunk gets its own messages and its own choice of holders, so that a small backup reaches them all.
    mutating func scatter() { (placement.instalmentBytes, placement.packChunks) = (1, 1) }
}
