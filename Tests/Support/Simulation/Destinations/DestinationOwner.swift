import QuloudCore
import QuloudFiles
import QuloudMembership
import QuloudOwner
import QuloudPresentation
import QuloudRuntime
import QuloudServices
import QuloudSystem
import QuloudTestKit

/// One process of the owner, used through the operations that the commands call.
struct DestinationOwner: Sendable {
    /// What a command has printed, and whether it failed.
    struct Outcome: Sendable {
        var failure: Failure?
        var lines: [String] = []
        /// It was given up at its deadline.
        var isLate = false

        var text: String { (lines + [failure?.message, failure?.hint].compactMap(\.self)).joined(separator: " | ") }
    }

    /// What outlives a process, and is lost with the machine.
    struct Disk: Sendable {
        let catalog = InMemoryOwnerCatalog()
        let indexes = Latest<[NodeID: InMemoryChunkIndex]>([:])
        let tree = InMemoryTree()
    }

    static let set = BackupSet(name: "docs", paths: ["/home/docs"])

    let service: OwnerService
    let services: NodeServices
    private let stage: GreenStage
    private let keeper: StoreKeeper
    private let attachment: DestinationNetwork.Attachment
    private let disk: Disk
    private let target = InMemoryTree()

    /// - Parameter isDaemon: false for the command that recovers, which writes to no store.
    init(
        _ node: NodeID, on disk: Disk, machine: LinkMachine?, using destinations: [TestDestination], isDaemon: Bool,
        quorum: Int, in network: DestinationNetwork
    ) async throws {
        let stage = network.stage
        let settings = Self.settings(quorum: quorum, isAlone: destinations.allSatisfy(\.route.isStore))
        try await disk.catalog.setQuorum(to: settings.quorum)
        let (context, attachment) = try network.startOwner(node, on: machine, catalog: disk.catalog, settings: settings)
        let journal = EventJournal(now: { stage.clock.now })
        let logger = stage.logger("owner").recording(journal.record)
        service = OwnerService(
            context, tree: disk.tree, sets: BackupSets([Self.set], commands: NoCommands()), friends: stage.friends,
            logger: logger)
        var services = stage.services(of: node, owner: service, target: target)
        (services.journal, services.friends) = (journal, stage.friends)
        (self.services, self.stage, self.attachment) = (services, stage, attachment)
        self.disk = disk
        let ports = Self.ports(to: destinations, on: disk)
        keeper = StoreKeeper(context, ports: ports, isDaemon: isDaemon, mayWrite: isDaemon, note: logger.noting)
        try await keeper.configure(destinations.compactMap { $0.store?.own })
    }

    func stop() async {
        await keeper.close()
        attachment.end()
    }

    func status() async throws -> StatusReport {
        let report = try await services.perform(StatusRequest()) { _ in }
        return report.examined(time)
    }

    /// A store's index is on this machine.
    func index(of destination: TestDestination) -> InMemoryChunkIndex? {
        destination.route.isStore ? disk.indexes.value[destination.id] : destination.index
    }

    // MARK: Commands

    func backUp(within deadline: Duration) async -> Outcome {
        await run(BackupRequest(set: Self.set.name), within: deadline) { ($0.text(time), $0.shortfall) }
    }

    /// - Parameter node: a bucket is only listed unless it is named.
    func audit(_ node: String? = nil, within deadline: Duration) async -> Outcome {
        await run(AuditRequest(node: node), within: deadline) { ($0.text, $0.loss) }
    }

    func repair(within deadline: Duration) async -> Outcome {
        await run(HealRequest(), within: deadline) { ($0.text, $0.shortfall) }
    }

    func prune(within deadline: Duration) async -> Outcome {
        await run(PruneRequest(), within: deadline) { ($0.text, nil) }
    }

    func forget(_ snapshot: SnapshotID, within deadline: Duration) async -> Outcome {
        await run(ForgetRequest(snapshots: ["\(snapshot)"]), within: deadline) { ("", $0.shortfall) }
    }

    func recover(within deadline: Duration) async -> Outcome {
        await run(RecoverRequest(), within: deadline) { ($0.text(time), $0.shortfall) }
    }

    /// Also returns the files that arrived.
    func restore(_ snapshot: String, within deadline: Duration) async -> (Outcome, [String: [UInt8]]) {
        defer { target.remove("/restored") }
        let request = RestoreRequest(snapshot: snapshot, paths: [], target: "/restored", overwrite: false)
        let outcome = await run(request, within: deadline) { ($0.text(time), $0.shortfall) }
        return (outcome, target.sketch("/restored" + Self.set.paths[0]).mapValues(\.content))
    }

    private var time: TimeText { TimeText(now: stage.clock.now.milliseconds, isUTC: true) }

    /// - Parameter deadline: counts from the last progress.
    private func run<Wanted: Operation>(
        _ operation: Wanted, within deadline: Duration,
        judge: @escaping @Sendable (Wanted.Report) -> (text: String, failure: Failure?)
    ) async -> Outcome {
        let clock = stage.clock
        let outcome = Latest(Outcome())
        let progress = Latest((counts: [Int64](), at: clock.uptime))
        let ended = Promise<Void>()
        let work = Task {
            defer { ended.fulfil(.success(())) }
            do {
                let report = try await services.perform(operation) { event in
                    if case .note(let note) = event {
                        outcome.update { $0.lines.append("\(note.subject) \(note.text)") }
                    }
                    guard case .progress(let done) = event else { return }
                    let counts = [Int64(done.items), done.bytes, Int64(done.replicasConfirmed)]
                    progress.update { if $0.counts != counts { $0 = (counts, clock.uptime) } }
                }
                let (text, failure) = judge(report)
                outcome.update { ($0.lines, $0.failure) = ($0.lines + [text], failure) }
            } catch {
                outcome.update { $0.failure = Failure(explaining: error) }
            }
        }
        defer { work.cancel() }
        while ended.current == nil, case let left = progress.value.at + deadline - clock.uptime, left > .zero {
            try? await ended.wait(atMost: left, clock)
        }
        var result = outcome.value
        result.isLate = ended.current == nil
        stage.log("\(Wanted.name)\(result.isLate ? " is late" : ""): \(result.text)")
        return result
    }

    // MARK: Wiring

    private static func settings(quorum: Int, isAlone: Bool) -> OwnerSettings {
        var settings = OwnerSettings()
        (settings.quorum, settings.isAlone) = (quorum, isAlone)
        (settings.memoryMax, settings.compressionLevel) = (8 << 20, 1)
        settings.chunkSizes = ChunkSizes(least: 8192, average: 16_384, most: 32_768, bundled: 1024)
        settings.namesSources = true
        // A prune releases at once.
        settings.guardFor = .zero
        return settings
    }

    private static func ports(to destinations: [TestDestination], on disk: Disk) -> StorePorts {
        let watchdogs = destinations.map { DiskWatchdog($0.store?.own.site.place ?? "", time: $0.faults.time) }
        return StorePorts { site in
            guard let number = destinations.firstIndex(where: { $0.store?.own.site == site }),
                let place = destinations[number].store?.place
            else {
                throw Failure(.notFound, "there is no store in \(site.place)")
            }
            return FaultyMedium.wrapping(place.medium(), in: destinations[number].faults, under: watchdogs[number])
        } openIndex: { id in
            try await destinations.first { $0.id == id }?.faults.pass(.openIndex)
            let known = disk.indexes.value[id]
            let index = known ?? InMemoryChunkIndex()
            return StoreIndex(index, known == nil ? .new : .whole) {
                disk.indexes.update { $0[id] = index }
            } close: { _ in
            }
        } keepIndexes: { _ in
        } sharesDisk: { _ in
            false
        }
    }
}

/// The set has none.
private struct NoCommands: CommandRunner {
    func run(_ command: String, variables: [String: String], timeout: Duration) -> CommandReport {
        CommandReport(command: command, status: 127, isTimedOut: false, output: "")
    }
}
