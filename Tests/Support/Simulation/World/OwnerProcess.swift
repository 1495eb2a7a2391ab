import Glibc
import QuloudCore
import QuloudCrypto
import QuloudEventLogs
import QuloudLinks
import QuloudOwner
import QuloudRuntime
import QuloudServices
import QuloudSharing
import QuloudSystem
import QuloudTestKit
import Synchronization

/// An owner: a disk, keys, files and a clock that last, and a process that comes and goes.
final class OwnerProcess: Sendable {
    private struct State {
        var service: OwnerService?
        var connection: SimulatedConnection?
        var life = 0
        var operation: (name: String, cancel: @Sendable () -> Void)?
        /// It runs as a daemon, also after it was started again.
        var isDaemon = false
        var schedule: Task<Void, Never>?
    }

    let name: String
    let keys: OwnerKeys
    let clock: NodeClock
    let tree: InMemoryTree
    let settings: OwnerSettings
    let line: SimulatedLine?
    /// nil if it has no links.
    let machine: LinkMachine?
    private let ownNode: NodeID?
    private let world: World
    private let disk: Mutex<any OwnerStorage>
    /// On the same machine, in a database of its own.
    private let events = Mutex(InMemoryLogSpool())
    private let state = Mutex(State())

    init(
        _ name: String, root: [UInt8], storage: any OwnerStorage, tree: InMemoryTree, clock: NodeClock,
        ownNode: NodeID?, settings: OwnerSettings, over line: SimulatedLine? = nil, on machine: LinkMachine? = nil,
        in world: World
    ) throws {
        self.name = name
        keys = try OwnerKeys(root: SecretBytes(copying: root))
        self.tree = tree
        self.clock = clock
        self.ownNode = ownNode
        self.settings = settings
        self.line = line
        self.machine = machine
        self.world = world
        disk = Mutex(storage)
    }

    var storage: any OwnerStorage { disk.withLock { $0 } }
    /// What is being done now.
    var operation: String? { state.withLock { $0.operation?.name } }
    /// Everything on the owner's machine is lost, but the keys.
    func replaceDisk(_ storage: any OwnerStorage) {
        disk.withLock { $0 = storage }
        events.withLock { $0 = InMemoryLogSpool() }
        machine?.loseDisk()
    }

    /// As the process that runs now has it.
    var spool: any LogSpool {
        let life = state.withLock(\.life)
        return ProcessSpool(inner: events.withLock { $0 }) { [weak self] in self?.state.withLock(\.life) != life }
    }

    private static let logRules = {
        var rules = LogRules()
        // What holders have is nowhere else.
        rules.keepMax = 0
        return rules
    }()

    /// What the process works with; starts it if it does not run.
    func service() async -> OwnerService {
        if let service = state.withLock(\.service) { return service }
        let life = state.withLock { state in
            state.life += 1
            return state.life
        }
        while true {
            do {
                let context = try await open()
                let connection = world.fabric.owner(as: machine?.node, over: line)
                let linked = state.withLock(\.life) == life ? link(connection) : nil
                let logger = Logger(level: .info, style: .text(time: false)) { [world, name] in
                    world.log("\(name): \($0)")
                }
                let logs = EventLogExtension(EventLogs(spool, Self.logRules, time: clock))
                let made = OwnerService(
                    context(connection, linked), tree: tree, extensions: ExtensionList([SharingExtension(), logs]),
                    logger: logger)
                let isCurrent = state.withLock { state in
                    guard state.life == life else { return false }
                    state.service = made
                    state.connection = connection
                    return true
                }
                if isCurrent {
                    world.log("\(name) runs")
                    if state.withLock(\.isDaemon) { schedule(made) }
                }
                return isCurrent ? made : await self.service()
            } catch {
                world.log("\(name) cannot start: \(error)")
                try? await clock.sleep(for: .seconds(5))
            }
        }
    }

    func context() async -> OwnerContext { await service().context }

    private func link(_ connection: SimulatedConnection) -> LinkChannel? {
        guard let machine else { return nil }
        let linked = LinkChannel(BrokerChannel(connection), links: machine.start(over: connection, clock: clock))
        machine.run()
        return linked
    }

    private func open() async throws -> (SimulatedConnection, LinkChannel?) -> OwnerContext {
        let (keys, oracle, linkOracle) = (keys, world.oracle, world.links?.oracle)
        // Between two processes a silence is measured by the wall clock, which may jump a little each time.
        let jumps = Limits.clockSkew * 2 * state.withLock(\.life)
        let watch = OwnerWatch(
            counts: { oracle.counts($0) },
            judges: { before, after in
                oracle.judges(before, after)
                linkOracle?.judges(before, after)
            },
            opens: { oracle.opens($0, of: keys) },
            givesUp: { oracle.givesUp($0, silentFor: $1 - jumps) },
            signs: { oracle.signs($0, after: $1) }, letsGo: { oracle.letsGo($0, of: $1) },
            keepsRing: { oracle.keepsRing($0) }, finds: { oracle.finds($0) },
            misses: { linkOracle?.blames($0, for: "silence") })
        let catalog = try await storage.open(watch)
        let entropy = world.freshEntropy()
        return { [self] connection, linked in
            return OwnerContext(
                keys: keys, catalog: catalog, fabric: connection, time: clock, entropy: entropy, settings: settings,
                ownNode: ownNode, databases: InMemoryDatabases(tree), links: linked)
        }
    }

    // MARK: The daemon

    /// From now on it does by itself what a node does that runs, beside whatever else is done.
    func beginSchedule() async {
        state.withLock { $0.isDaemon = true }
        let service = await service()
        if state.withLock({ $0.schedule == nil }) { schedule(service) }
    }

    /// Returns whether it did.
    @discardableResult
    func endSchedule() -> Bool {
        let (was, task) = state.withLock { state in
            defer { (state.isDaemon, state.schedule) = (false, nil) }
            return (state.isDaemon, state.schedule)
        }
        task?.cancel()
        return was
    }

    private func schedule(_ service: OwnerService) {
        let task = world.spawn { await OwnerSchedule(service).run() }
        state.withLock { $0.schedule = task }
    }

    var isOwn: @Sendable (MailboxID) async -> Bool {
        { [weak self] mailbox in
            guard let context = self?.state.withLock(\.service)?.context else { return true }
            return (try? await context.catalog.mailboxes().contains { $0.id == mailbox }) ?? true
        }
    }

    /// Runs one operation to its end, which may be a crash. The error is what the operation threw.
    func perform<Value: Sendable>(
        _ name: String, _ body: @escaping @Sendable (OwnerService) async throws -> Value
    ) async -> Result<Value, any Error> {
        let service = await service()
        world.begins(name)
        let life = state.withLock(\.life)
        let promise = Promise<Value>()
        let task = world.spawn {
            do { promise.fulfil(.success(try await body(service))) } catch { promise.fulfil(.failure(error)) }
        }
        state.withLock {
            $0.operation = (
                name,
                {
                    task.cancel()
                    promise.fulfil(.failure(Crashed()))
                }
            )
        }
        do {
            let value = try await promise.value()
            state.withLock { $0.operation = nil }
            return .success(value)
        } catch {
            state.withLock { $0.operation = nil }
            let isAlive = state.withLock { $0.life == life }
            world.oracle.sees([Array("\(error)".utf8)], in: "an error of \(name)")
            if isAlive, await storage.isDegraded() {
                world.tally.state("degraded owner restarted")
                crash()
            }
            return .failure(isAlive ? error : Crashed())
        }
    }

    func crash() {
        let (connection, operation, schedule) = state.withLock { state in
            state.life += 1
            defer {
                state.service = nil
                state.connection = nil
                state.operation = nil
                state.schedule = nil
            }
            return (state.connection, state.operation, state.schedule)
        }
        storage.crash()
        machine?.kill()
        connection?.setCut(true)
        if let operation { world.tally.state("owner killed during \(operation.name)") }
        operation?.cancel()
        schedule?.cancel()
        world.log("\(name) is killed")
    }

    func breakOff() { state.withLock(\.connection)?.breakOff() }
    /// Its network is down, or up again.
    func setCut(_ cut: Bool) { state.withLock(\.connection)?.setCut(cut) }
}
