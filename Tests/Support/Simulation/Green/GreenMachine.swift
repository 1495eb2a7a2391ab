import QuloudCore
import QuloudCrypto
import QuloudDelegation
import QuloudEventLogs
import QuloudLinks
import QuloudMembership
import QuloudOwner
import QuloudRuntime
import QuloudServices
import QuloudSharing
import QuloudSystem
import QuloudTestKit
import Synchronization

/// One process of an owner's node, used through the operations that the commands call.
struct GreenMachine: Sendable {
    /// What outlives a process, and is lost with the machine.
    final class Disk: Sendable {
        let node: NodeID
        let keys: NodeKeys
        let repairStore = InMemoryRepairStore()
        /// nil if it has no links.
        let machine: LinkMachine?
        let catalog: any OwnerCatalog
        let spool = InMemoryLogSpool()
        let journal: EventJournal
        let confirmations = Mutex<[String: TrusteeConfirmation]>([:])

        init(_ catalog: any OwnerCatalog = InMemoryOwnerCatalog(), on stage: GreenStage) throws {
            let number = NodeID.numbered(stage.draw { $0.next() })
            keys = try NodeKeys(secret: SecretBytes(copying: number.value.bytes))
            if let links = stage.links {
                node = keys.id
                machine = links.join("owner's machine", keys: keys, as: .owner, speed: 1_000_000)
            } else {
                node = stage.plan.hasDelegate ? keys.id : number
                machine = nil
            }
            self.catalog = catalog
            journal = EventJournal(now: { [clock = stage.clock] in clock.now })
        }
    }

    let disk: Disk
    let service: OwnerService
    let repair: RepairExtension?
    private let name: String
    private let stage: GreenStage
    private let connection: SimulatedConnection
    private let target = InMemoryTree()
    private(set) var services: NodeServices

    /// - Parameter words: stands for the secret that the recovery words encode.
    init(
        _ name: String, words: UInt8, disk: Disk, tree: InMemoryTree, sets: [BackupSet], on stage: GreenStage,
        isAlone: Bool = false, largeFrom: Int = OwnerSettings().largeFrom
    ) async throws {
        var settings = stage.plan.settings
        settings.largeFrom = largeFrom
        settings.isAlone = isAlone
        (self.name, self.disk, self.stage) = (name, disk, stage)
        try await disk.catalog.setQuorum(to: stage.plan.settings.quorum)
        let line = SimulatedLine(speed: 1_000_000, delay: .milliseconds(10))
        let connection = stage.fabric.owner(as: stage.plan.hasDelegate ? disk.node : disk.machine?.node, over: line)
        self.connection = connection
        let links = disk.machine?.start(over: connection, clock: stage.clock)
        let linked = links.map { LinkChannel(BrokerChannel(connection), links: $0) }
        disk.machine?.run()
        let context = OwnerContext(
            keys: try Self.keys(words), catalog: disk.catalog, fabric: connection, time: stage.clock,
            entropy: stage.freshEntropy(), settings: settings, ownNode: disk.node, links: linked)
        let sharing = SharingExtension()
        sharing.resume(disk.confirmations.withLock { $0 }) { saved in
            disk.confirmations.withLock { $0 = saved }
        }
        let logs = EventLogExtension(EventLogs(disk.spool, LogRules(), time: stage.clock))
        let extensions = ExtensionList([sharing, logs])
        repair =
            stage.plan.hasDelegate
            ? RepairExtension(disk.keys, store: disk.repairStore, canBeDelegate: false, friends: stage.friends) : nil
        extensions.set(repair, as: .delegation)
        let service = OwnerService(
            context, tree: tree, sets: BackupSets(sets, commands: SilentCommands()), friends: stage.friends,
            extensions: extensions,
            logger: stage.logger(name).recording(disk.journal.record))
        self.service = service
        services = stage.services(of: disk.node, owner: service, target: target)
        (services.journal, services.host, services.extensions) = (disk.journal, name, extensions)
    }

    /// A machine that has nothing but recovery words.
    init(_ name: String, words: UInt8, on stage: GreenStage) async throws {
        try await self.init(name, words: words, disk: Disk(on: stage), tree: InMemoryTree(), sets: [], on: stage)
    }

    static func keys(_ words: UInt8) throws -> OwnerKeys {
        try OwnerKeys(root: SecretBytes(copying: [UInt8](repeating: words, count: OwnerKeys.rootCount)))
    }

    mutating func join(_ hub: HubService, asHost isHost: Bool) {
        services.roles.hub = { isHost ? hub : nil }
        services.friends = hub.friends
    }

    @discardableResult
    func perform<Wanted: Operation>(_ operation: Wanted) async throws -> Wanted.Report {
        do {
            return try await services.perform(operation) { [stage, name] event in
                if case .note(let note) = event { stage.log("    \(name): note: \(note.subject) \(note.text)") }
            }
        } catch {
            stage.log("    \(name): \(Wanted.name) failed: \(Failure(explaining: error).message)")
            throw error
        }
    }

    /// In order of their numbers.
    func snapshots() async throws -> [Snapshot] { try await disk.catalog.snapshots() }

    /// Restores a snapshot. Returns how the result differs from what is expected; nil when it does not.
    func difference(of snapshot: SnapshotID, from expected: GreenLedger.Content) async -> String? {
        await difference(from: expected) { folder in
            try await perform(RestoreRequest(snapshot: "\(snapshot)", paths: [], target: folder, overwrite: false))
        }
    }

    /// The same for any operation that restores into the folder that it is given.
    func difference(
        from expected: GreenLedger.Content, restoring: (RawText) async throws -> RestoreReport
    ) async -> String? {
        defer { target.remove("/restored") }
        do {
            let problems = try await restoring("/restored").problems
            if problems > 0 { return "the restore reports \(problems) problems" }
        } catch {
            return Failure(explaining: error).message
        }
        for (root, files) in expected.sorted(by: { $0.key < $1.key }) {
            let found = target.sketch("/restored\(root)").mapValues(\.content)
            let right = files.count { found[$0.key] == $0.value }
            if found != files { return "\(root) has \(found.count) files, \(right) of \(files.count) as backed up" }
        }
        return nil
    }

    func end() {
        disk.machine?.stop()
        connection.setCut(true)
    }
}

/// Every command succeeds, as the last one of a pipeline does.
private struct SilentCommands: CommandRunner {
    func run(_ command: String, variables: [String: String], timeout: Duration) -> CommandReport {
        CommandReport(command: command, status: 0, isTimedOut: false, output: "")
    }
}
