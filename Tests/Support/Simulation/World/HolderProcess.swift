import QuloudCore
import QuloudCrypto
import QuloudHolder
import QuloudLinks
import QuloudServices
import QuloudSystem
import QuloudTestKit
import Synchronization

/// A holder: a disk, keys and a clock that last, and a process that comes and goes.
final class HolderProcess: Sendable {
    struct Running: Sendable {
        let context: HolderContext
        let connection: SimulatedConnection
        let tasks: [Task<Void, Never>]
    }
    private struct State {
        var running: Running?
        var life = 0
        /// A rebuild could not read some blobs, and the oracle does not know yet.
        var leftUnread = false
        var lie: Lie?
        var isOwn: @Sendable (MailboxID) async -> Bool = { _ in false }
    }

    let number: Int
    let keys: NodeKeys
    let clock: NodeClock
    let storage: any HolderStorage
    let line: SimulatedLine?
    private let machine: LinkMachine?
    private let world: World
    private let liar: Liar
    private let state: Mutex<State>

    init(_ number: Int, secret: [UInt8], storage: any HolderStorage, clock: NodeClock, lie: Lie?, in world: World)
        throws
    {
        self.number = number
        let keys = try NodeKeys(secret: SecretBytes(copying: secret))
        self.keys = keys
        self.storage = storage
        line = world.profile.holderLines[number - 1]?.made()
        let speed = world.profile.holderLines[number - 1]?.speed
        machine = world.links?.join("holder \(number)", keys: keys, as: .holder, speed: speed)
        self.clock = clock
        self.world = world
        liar = Liar(keys: keys)
        state = Mutex(State(lie: lie))
        world.oracle.add(keys.id, clock: clock, lie: lie)
    }

    var id: NodeID { keys.id }
    var running: Running? { state.withLock(\.running) }
    var lie: Lie? { state.withLock(\.lie) }
    private var isHollow: Bool { liar.isHollow(lie) }
    func setOwn(_ isOwn: @escaping @Sendable (MailboxID) async -> Bool) { state.withLock { $0.isOwn = isOwn } }
    private func isLife(_ life: Int) -> Bool { state.withLock { $0.life == life } }

    /// Starts, unless it is starting or running: opens what the disk has and begins to serve.
    func start() async {
        let life = state.withLock { state -> Int? in
            guard state.running == nil else { return nil }
            state.life += 1
            return state.life
        }
        guard let life else { return }
        while isLife(life) {
            do {
                let stores = try await storage.open()
                try await compare(stores)
                guard isLife(life) else { return }
                let connection = world.fabric.holder(id, over: line)
                let context = context(stores, connection, life: life)
                // It is never closed: a simulated process only ever ends by being killed.
                let host = HolderHost(stores.opened, stores.medium, context)
                if !host.isComplete {
                    let unread = try await host.completeIndex().unreadable
                    guard isLife(life) else { return }
                    // They lie where they were, and come into the index when the disk gives them back.
                    if unread > 0 {
                        state.withLock { $0.leftUnread = true }
                        tellOfUnread(besides: try await stores.index.holdings(after: nil, limit: .max))
                    }
                }
                if stores.isIndexLost {
                    world.tally.state("index rebuilt")
                    world.log("holder \(number) rebuilt its index")
                }
                return await run(context, connection)
            } catch {
                world.log("holder \(number) cannot start: \(error)")
                if isLife(life) { machine?.stop() }
                try? await clock.sleep(for: .seconds(5))
            }
        }
    }

    /// What a new process finds must be at least what was confirmed to those before it.
    private func compare(_ stores: HolderStores) async throws {
        stores.index.use(keys)
        let rows = try await stores.index.holdings(after: nil, limit: .max)
        let blobs = try await stores.blobs.blobPlaces()
        if !stores.isIndexLost { tellOfUnread(besides: rows) }
        world.oracle.finds(stores.isIndexLost ? nil : rows, blobs, at: id)
    }

    /// The disk that kept blobs from a rebuild may keep the rows from the oracle, too: then it is told at the next start.
    private func tellOfUnread(besides rows: [Holding]) {
        guard state.withLock({ exchange(&$0.leftUnread, with: false) }) else { return }
        world.oracle.leavesUnread(besides: Set(rows.map(\.key)), at: id)
    }

    private func context(_ stores: HolderStores, _ connection: SimulatedConnection, life: Int) -> HolderContext {
        var settings = HolderSettings()
        settings.capacityBytes = 1 << 40
        settings.reserveFreeBytes = 0
        settings.label = "holder \(number)"
        // A quarter of the holders take single store requests only, like those of 0.3.
        if (world.seed &+ UInt64(number)) % 4 == 0 {
            settings.profile.features.removeAll { $0 == Feature.packs.rawValue }
        }
        let (lie, isOwn) = state.withLock { ($0.lie, $0.isOwn) }
        let onlooker = Onlooker(node: id, oracle: world.oracle) { [weak self] in self?.isLife(life) ?? false }
        let index = ObservedIndex(stores, onlooker)
        let world = world
        let blobs = HollowBlobs(wrapped: ObservedBlobs(stores.blobs, onlooker)) { [weak self] in
            guard let self, isHollow else { return false }
            world.tally.fault(Lie.hollow.fault)
            return true
        }
        var fabric: any HolderFabric = connection
        if let links = machine?.start(over: connection, clock: clock) {
            fabric = LinkedHolderFabric(connection, links: links, limits: LinkLimits.none(clock))
            settings.desks = HolderSettings.desksWithLinks
        }
        if lie != nil {
            fabric = LyingFabric(inner: fabric, liar: liar, lie: { [weak self] in self?.lie }, world: world)
        }
        return HolderContext(
            keys: keys, index: index, heads: index, blobs: blobs, fabric: fabric,
            time: clock, entropy: world.freshEntropy(), settings: settings, isOwn: isOwn,
            witnessing: ObservedWitness(inner: stores.witnessing, onlooker: onlooker),
            note: { [number] note in
                LimitWatch.take(note)
                world.oracle.sees([Array(note.subject.utf8), Array(note.text.utf8)], in: "a holder's log")
                world.log("holder \(number): \(note.subject) \(note.text)")
            })
    }

    /// Returns once it serves, or has ended.
    private func run(_ context: HolderContext, _ connection: SimulatedConnection) async {
        let (service, serves) = (HolderService(context, scrubWithin: .seconds(1800), logger: .silent), Promise<Void>())
        let tasks = [
            world.spawn { [world] in
                if let other = await service.run(serving: { serves.fulfil(.success(())) }) {
                    world.oracle.violate(.terminates, "\(other.node.short) runs once, and took itself for two")
                }
                serves.fulfil(.success(()))
            },
            world.spawn { [self] in await restartWhenDegraded(context) },
        ]
        state.withLock { $0.running = Running(context: context, connection: connection, tasks: tasks) }
        machine?.run()
        world.oracle.runs(id)
        if lie == .parrot { _ = world.spawn { [liar, world] in await liar.repeatOthers(connection, world) } }
        try? await serves.value()
        world.log("holder \(number) (\(id.short)) runs")
    }

    /// As whoever runs the node does, having read its log.
    private func restartWhenDegraded(_ context: HolderContext) async {
        while !Task.isCancelled {
            try? await context.time.sleep(for: .seconds(300))
            let isDegraded = await storage.isDegraded()
            let isDoubtful = context.watch.isDoubtful
            guard !Task.isCancelled, isDegraded || isDoubtful else { continue }
            world.tally.state(isDoubtful ? "index taken away, since blobs are gone" : "degraded holder restarted")
            _ = world.spawn { [self] in
                crash()
                if isDoubtful {
                    world.oracle.losesIndex(id)
                    storage.loseIndex()
                }
                await start()
            }
            return
        }
    }

    /// Killed at this moment, whatever it is doing.
    func crash() {
        let running = state.withLock { state in
            state.life += 1
            defer { state.running = nil }
            return state.running
        }
        storage.crash()
        machine?.kill()
        world.oracle.runsNoMore(id)
        guard let running else { return }
        running.connection.setCut(true)
        for task in running.tasks { task.cancel() }
        count(running)
        world.log("holder \(number) is killed")
    }

    /// What the process counted goes into the coverage.
    private func count(_ running: Running) {
        let values = running.context.counters.values
        for (reason, count) in values.dropped { world.tally.state("holder dropped: \(reason)", count) }
        for (reason, count) in values.left { world.tally.state("ticket left: \(reason)", count) }
        world.tally.state("chunk stored", values.stored)
        world.tally.state("receipt sent again", values.resent)
        world.tally.state("holder found damage", values.damaged)
        world.tally.state("holder found a blob gone", values.missing)
        world.tally.state("holder took damage back", values.takenBack)
        world.tally.state("holder could not read", values.unreadable)
    }

    /// Nothing may have been written in its place.
    func volumeIsBack() {
        storage.setAway(false)
        let stray = storage.strayFiles
        if !stray.isEmpty {
            world.oracle.violate(.receiptKept, "\(id.short) wrote below an absent volume: \(stray.prefix(3))")
        }
    }

    /// It does as it should from now on.
    func reform() {
        guard lie != nil else { return }
        crash()
        state.withLock { $0.lie = nil }
        world.oracle.reform(id)
    }
}
