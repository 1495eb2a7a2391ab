import QuloudCore
import QuloudCrypto
import QuloudMembership
import QuloudOwner
import QuloudServices
import QuloudTestKit

/// Plays one case: backups that leave the sources at different heads, the loss of the machine, a recovery from one
/// source, the arrival of the others, and the first new backup.
final class SourceWorld {
    typealias Place = SourceCase.Place

    private let cell: SourceCase
    private let network: DestinationNetwork
    private let stage: GreenStage
    private let node: NodeID
    private let sources: [Place: TestDestination]
    private var disk = DestinationOwner.Disk()
    private var process: (owner: DestinationOwner, schedule: Task<Void, Never>?)?
    private var present: Set<Place> = []
    private var heard: Set<Place> = []
    /// Each backup, with its files and the sources that got it.
    private var backups: [(id: SnapshotID, files: [String: [UInt8]], at: Set<Place>)] = []

    private static let deadline: Duration = .seconds(1200)

    init(_ cell: SourceCase, in network: DestinationNetwork) throws {
        (self.cell, self.network, stage) = (cell, network, network.stage)
        node = try NodeKeys(secret: SecretBytes(copying: World.nodeSecret(0))).id
        sources = Dictionary(
            uniqueKeysWithValues: try cell.places.map {
                ($0, try TestDestination($0.route, named: $0.rawValue, in: network))
            })
    }

    func run() async throws {
        try await live()
        try await recoverFromFirst()
        var late = cell.places.filter { $0 != cell.first && $0 != cell.absent }
        let needsHost = cell.absent == .host && cell.first != .member && late.contains(.member)
        if needsHost { late.removeAll { $0 == .member } }
        for place in late { try await supply(place) }
        if let absent = cell.absent {
            try await checkWaiting()
            let rest = [absent] + (needsHost ? [Place.member] : [])
            if cell.givesUp {
                try await giveUp(needsHost ? "network" : absent.rawValue)
            } else {
                for place in rest { try await supply(place) }
            }
        }
        try await goOn()
    }

    func end() async {
        await stop()
        for place in cell.places { sources[place]?.stop() }
    }

    // MARK: The story

    private func live() async throws {
        let members = cell.places.filter { !$0.route.isStore }.compactMap { sources[$0] }
        let listed = members.map { Member(name: $0.name, node: $0.id, login: $0.id.value, joined: stage.clock.now) }
        stage.friends.learn(
            Roster(number: 1, issued: stage.clock.now, host: node, hostName: "owner", addresses: [], members: listed))
        let alone = [cell.absent].compactMap(\.self).filter { $0 != cell.newest } + [cell.newest]
        for places in [Set(cell.places)] + alone.map({ [$0] }) {
            try await setPresent(places)
            try await backUp(with: try await start(using: cell.places, isDaemon: true))
        }
        await stop()
        disk = DestinationOwner.Disk()
    }

    private func recoverFromFirst() async throws {
        try await setPresent([cell.first])
        heard = [cell.first]
        try await recoverByCommand(using: [cell.first])
        try await checkWaiting()
    }

    /// The two disks rotate through one port.
    private func supply(_ place: Place) async throws {
        stage.log("\(place) appears")
        let joins = !place.route.isStore && heard.allSatisfy(\.route.isStore)
        try await setPresent(present.subtracting(place.route == .disk ? [.disk, .disk2] : []).union([place]))
        heard.insert(place)
        if cell.way == .command {
            try await recoverByCommand(using: configured)
        } else {
            let owner = try await daemon(isRestarted: joins)
            let end = stage.clock.uptime + Self.deadline
            while try await awaited(by: owner).contains(place.rawValue), stage.clock.uptime < end {
                try await stage.clock.sleep(for: .seconds(5))
            }
        }
        try await checkSnapshots(of: try await daemon())
    }

    private func giveUp(_ name: String) async throws {
        _ = try await daemon().services.perform(GiveUpSourcesRequest([name])) { _ in }
    }

    private func goOn() async throws {
        try await setPresent(heard)
        let owner = try await daemon(isRestarted: true)
        try await expect(awaited(by: owner).isEmpty, "awaited", "the recovery still waits")
        try await checkSnapshots(of: owner)
        for backup in backups where !backup.at.isDisjoint(with: heard) { try await checkRestore(backup.id, by: owner) }
        if !cell.givesUp {
            let status = try await owner.status()
            let isWhole = status.owner?.unchecked == nil && status.owner?.unlearntSnapshots == 0
            try expect(isWhole && status.findings.worst < .loss, "status", "\(status.findings.map(\.text))")
        }
        try await backUp(with: owner)
        do { try await owner.service.compareHistory() } catch {
            try expect(false, "fork", Failure(explaining: error).message)
        }
    }

    // MARK: Checks

    /// Every other source is named, nothing counts as lost, nothing can be written, and restores work.
    private func checkWaiting() async throws {
        let owner = try await daemon()
        let unheard = Set(cell.places).subtracting(heard).map(\.rawValue).sorted()
        let status = try await owner.status()
        let named = status.findings.filter { $0.name == .recoveryWaits }.map(\.hint)
        let areNamed = unheard.allSatisfy { name in named.contains { $0.contains("--without \(name)`") } }
        try expect(areNamed && named.count == unheard.count, "awaited", "status says \(named), not \(unheard)")
        try await checkSnapshots(of: owner)
        guard !unheard.isEmpty else { return }
        try expect(status.findings.worst == .attention, "status", "\(status.findings.map(\.text))")
        let isMissing = try await disk.catalog.summary().chunksWithoutReplica > 0
        try expect((status.owner?.unchecked != nil) == isMissing, "status", "missing data is not called unchecked")
        let head = try await disk.catalog.head()
        let refusals = [
            await failure(of: BackupRequest(set: DestinationOwner.set.name), in: owner),
            await failure(of: ForgetRequest(snapshots: ["\(backups[0].id)"]), in: owner),
            await failure(of: PruneRequest(), in: owner), await failure(of: RotateRequest(), in: owner),
        ]
        let isSame = try await disk.catalog.head() == head
        try expect(isSame && refusals.allSatisfy { $0?.kind == .history }, "fork", "not refused: \(refusals)")
        try await checkRestore(backups[0].id, by: owner)
    }

    /// The catalog has the snapshots of the newest head that any heard source has.
    private func checkSnapshots(of owner: DestinationOwner) async throws {
        let last = backups.lastIndex { !$0.at.isDisjoint(with: heard) } ?? 0
        let found = try await disk.catalog.snapshots().map(\.id)
        try expect(found == backups[...last].map(\.id), "newest", "\(found.count) snapshots instead of \(last + 1)")
    }

    private func checkRestore(_ id: SnapshotID, by owner: DestinationOwner) async throws {
        let (outcome, files) = await owner.restore("\(id)", within: Self.deadline)
        try expect(files == backups.first { $0.id == id }?.files, "restore", outcome.text)
    }

    private func expect(_ isTrue: Bool, _ promise: String, _ problem: @autoclosure () -> String) throws {
        guard isTrue else { throw Failure(.failed, "\(promise): \(problem())") }
    }

    private func failure(of operation: some Operation, in owner: DestinationOwner) async -> Failure? {
        do { _ = try await owner.services.perform(operation) { _ in } } catch { return Failure(explaining: error) }
        return nil
    }

    private func awaited(by owner: DestinationOwner) async throws -> [String] {
        try await owner.service.awaitedSources()?.map(\.name).sorted() ?? []
    }

    // MARK: The machine and its sources

    /// A recovery brings back all stores. The members are within reach only once the machine is in the network.
    private var configured: [Place] {
        cell.places.filter { $0.route.isStore || !heard.allSatisfy(\.route.isStore) }
    }

    private func setPresent(_ places: Set<Place>) async throws {
        for place in cell.places {
            guard let source = sources[place] else { continue }
            let isWanted = places.contains(place)
            if let store = source.store {
                if store.place.isPlugged != isWanted { store.place.setPlugged(isWanted) }
            } else if isWanted != present.contains(place) {
                if isWanted { source.start() } else { source.stop() }
            }
        }
        present = places
        try await stage.clock.sleep(for: .seconds(5))
    }

    private func backUp(with owner: DestinationOwner) async throws {
        let files = ["large": stage.freshEntropy().bytes(6000), "small": stage.freshEntropy().bytes(40)]
        for (name, bytes) in files.sorted(by: { $0.key < $1.key }) {
            disk.tree.write("\(DestinationOwner.set.paths[0])/\(name)", bytes)
        }
        let outcome = await owner.backUp(within: Self.deadline)
        guard let made = try await disk.catalog.snapshots().last, !backups.contains(where: { $0.id == made.id }) else {
            throw Failure(.failed, "backup: \(outcome.text)")
        }
        backups.append((made.id, files, present))
    }

    private func recoverByCommand(using places: [Place]) async throws {
        let owner = try await start(using: places, isDaemon: false)
        let report = try await owner.services.perform(RecoverRequest()) { _ in }
        let unheard = Set(cell.places).subtracting(heard).map(\.rawValue).sorted()
        let named = report.awaited?.map(\.name).sorted() ?? []
        try expect(named == unheard, "awaited", "the report names \(named), not \(unheard)")
        await stop()
    }

    private func daemon(isRestarted: Bool = false) async throws -> DestinationOwner {
        if !isRestarted, let process { return process.owner }
        let owner = try await start(using: configured, isDaemon: true)
        process?.schedule = Task { await OwnerSchedule(owner.service).run() }
        try await stage.clock.sleep(for: .seconds(5))
        return owner
    }

    private func start(using places: [Place], isDaemon: Bool) async throws -> DestinationOwner {
        await stop()
        let owner = try await DestinationOwner(
            node, on: disk, machine: nil, using: places.compactMap { sources[$0] }, isDaemon: isDaemon,
            quorum: max(1, cell.places.count { !$0.route.isStore }), in: network)
        process = (owner, nil)
        return owner
    }

    private func stop() async {
        guard let (owner, schedule) = process.take() else { return }
        schedule?.cancel()
        await schedule?.value
        await owner.stop()
    }
}

extension Simulation {
    /// Returns the first promise that was broken.
    package static func run(_ cell: SourceCase, seed: UInt64, isVerbose: Bool) -> String? {
        SeededSodium.seed(seed)
        let stage = GreenStage(seed: seed, tally: Tally(), isVerbose: isVerbose, isLong: true)
        let broken = Latest<String?>(nil)
        // More than this means that something spins.
        stage.scheduler.after(steps: 2_000_000) { [weak stage] in stage?.scheduler.stop() }
        let problem = stage.scheduler.play(over: stage.fabric) {
            let network = DestinationNetwork(on: stage, isVerbose: isVerbose)
            defer { network.end() }
            let world = try SourceWorld(cell, in: network)
            do { try await world.run() } catch { broken.set(Failure(explaining: error).message) }
            await world.end()
        }
        return broken.value ?? problem.map { "story: \($0)" }
    }
}
