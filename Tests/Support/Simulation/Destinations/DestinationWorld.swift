import QuloudCore
import QuloudCrypto
import QuloudMembership
import QuloudOwner
import QuloudServices
import QuloudTestKit

/// Plays one case: a backup while all is well, the trouble, the operation, the remedy, and the operation again.
final class DestinationWorld {
    typealias Outcome = DestinationOwner.Outcome

    let cell: DestinationCase
    let expectation: DestinationExpectation
    let stage: GreenStage
    let subject: TestDestination
    let healthy: TestDestination?
    let result: Latest<DestinationResult>
    private(set) var owner: DestinationOwner?
    private let network: DestinationNetwork
    private let node: NodeID
    private let machine: LinkMachine?
    private var quorum: Int
    private var disk = DestinationOwner.Disk()
    /// The files as they are now, and as each snapshot has them.
    private var files: [String: [UInt8]] = [:]
    private var contents: [SnapshotID: [String: [UInt8]]] = [:]
    private var newest: SnapshotID?
    private var schedule: Task<Void, Never>?
    private var remedy: TestDestination.Remedy?

    var destinations: [TestDestination] { [subject, healthy].compactMap(\.self) }
    var deadline: Duration { healthy == nil ? DestinationDeadline.alone : DestinationDeadline.besideHealthy }

    init(_ cell: DestinationCase, in network: DestinationNetwork, result: Latest<DestinationResult>) throws {
        (self.cell, self.network, self.result) = (cell, network, result)
        stage = network.stage
        expectation = DestinationExpectation(cell)
        subject = try TestDestination(cell.route, named: "tested", in: network)
        healthy = try cell.company.route.map { try TestDestination($0, named: "healthy", in: network) }
        let keys = try NodeKeys(secret: SecretBytes(copying: World.nodeSecret(0)))
        node = keys.id
        quorum = max(1, [cell.route, cell.company.route].count { $0?.isStore == false })
        machine = cell.route == .linkedMember ? network.machine("owner", keys: keys, as: .owner) : nil
    }

    func run() async throws {
        try await prepare()
        if cell.trouble.precedesStart || cell.job == .recovery { await stopOwner() }
        stage.log("the trouble begins")
        remedy = subject.cause(cell.trouble, for: node)
        try await (cell.job == .recovery ? playRecovery() : playWithDaemon())
    }

    func end() async {
        remedy.take()?()
        await stopOwner()
        for destination in destinations { destination.stop() }
    }

    func fail(_ point: DestinationResult.Point, _ text: String) {
        stage.log("FAILED: \(text)")
        result.update { $0.problems.append("\(point.rawValue): \(text)") }
    }

    // MARK: Before the trouble

    private func prepare() async throws {
        let members = destinations.filter { !$0.route.isStore && $0.route != .stranger }
        let listed = members.map { Member(name: $0.name, node: $0.id, login: $0.id.value, joined: stage.clock.now) }
        stage.friends.learn(
            Roster(number: 1, issued: stage.clock.now, host: node, hostName: "owner", addresses: [], members: listed))
        for member in members.map(\.id) + [node] { network.links.admit(member) }
        network.listedStrangers.set(destinations.filter { $0.route == .stranger }.map(\.id))
        for destination in destinations { destination.start() }
        try await stage.clock.sleep(for: .seconds(5))
        let owner = try await startOwner(isDaemon: true)
        try require(try await backUp(with: owner))
        if let machine, !machine.linked.contains(subject.id) { throw Failure(.failed, "there is no link") }
        switch cell.job {
        case .backup, .restore, .audit, .recovery: break
        case .repair: try await loseReplicas(of: owner)
        case .prune: try await forgetSnapshot(of: owner)
        }
    }

    /// Gives a prune something to release. It needs a quorum for its head, which one healthy member is to fill.
    private func forgetSnapshot(of owner: DestinationOwner) async throws {
        guard let first = newest else { return }
        try require(try await backUp(with: owner))
        try require(await owner.forget(first, within: deadline))
        guard quorum > 1 else { return }
        await stopOwner()
        quorum = 1
        _ = try await startOwner(isDaemon: true)
        try await stage.clock.sleep(for: .seconds(5))
    }

    /// Gives a repair something to write to each destination.
    private func loseReplicas(of owner: DestinationOwner) async throws {
        for destination in destinations {
            try await destination.damageReplica()
            let name = destination.route.isStore ? destination.name : destination.id.description
            let audit = await owner.audit(name, within: deadline)
            guard audit.failure?.kind == .loss else { throw Failure(.failed, "the audit found no loss: \(audit.text)") }
        }
    }

    private func require(_ outcome: Outcome) throws {
        guard outcome.failure == nil, !outcome.isLate else {
            throw Failure(.failed, "before the trouble: \(outcome.text)")
        }
    }

    // MARK: The trouble, and its end

    private func playWithDaemon() async throws {
        let owner = if let owner { owner } else { try await startOwner(isDaemon: true) }
        let start = stage.clock.uptime
        healthy?.faults.firstCommit.set(nil)
        schedule = Task { await OwnerSchedule(owner.service).run() }
        let outcome = try await performJob(with: owner)
        result.update { $0.took = stage.clock.uptime - start }
        await check(outcome)
        try await checkHealthy(after: outcome, since: start, of: owner)
        if try await reveal(to: owner, after: outcome) { try await checkStatus(of: owner) }
        applyRemedy()
        // A holder that could not read tries again within a minute, and status may never have heard of it.
        if expectation.harm == .some { try await stage.clock.sleep(for: .seconds(120)) }
        guard try await awaitCalm(of: owner) else { return }
        checkRecovered(try await performJob(with: owner))
        if cell.job == .repair { try await endDamageAlarms(of: owner) }
        if cell.job != .restore { checkRecovered(await restore(with: owner)) }
    }

    /// Returns whether the owner has run into the trouble, so that status has to show it.
    private func reveal(to owner: DestinationOwner, after outcome: Outcome) async throws -> Bool {
        switch expectation.harm {
        case .none: return false
        case .some: return outcome.failure != nil
        case .all: return true
        case .writes:
            // Only a write shows it, and a peer that the quorum can do without need not get one.
            guard cell.route.isStore || quorum == destinations.count(where: { !$0.route.isStore }) else { return false }
            if !cell.job.addsReplicas { _ = try await backUp(with: owner) }
            return true
        }
    }

    /// The machine is lost, so there is no status.
    private func playRecovery() async throws {
        let start = stage.clock.uptime
        let outcome = try await recoverOnNewMachine()
        result.update { $0.took = stage.clock.uptime - start }
        await check(outcome)
        applyRemedy()
        guard expectation.harm != .none else { return }
        // Peers take a moment to connect again.
        try await stage.clock.sleep(for: .seconds(60))
        checkRecovered(try await recoverOnNewMachine())
    }

    private func applyRemedy() {
        stage.log("the trouble ends")
        remedy.take()?()
    }

    private func performJob(with owner: DestinationOwner) async throws -> Outcome {
        switch cell.job {
        case .backup:
            let outcome = try await backUp(with: owner)
            guard healthy != nil, !outcome.isLate else { return outcome }
            let restored = await restore(with: owner)
            if restored.failure != nil || restored.isLate || newest.flatMap({ contents[$0] }) != files {
                fail(.healthy, "the backup cannot be restored: \(outcome.text) || \(restored.text)")
            }
            return outcome
        case .restore: return await restore(with: owner)
        case .audit: return await owner.audit(within: deadline)
        case .repair: return await owner.repair(within: deadline)
        case .prune: return await owner.prune(within: deadline)
        case .recovery: return await owner.recover(within: deadline)
        }
    }

    private func recoverOnNewMachine() async throws -> Outcome {
        disk = DestinationOwner.Disk()
        machine?.loseDisk()
        let owner = try await startOwner(isDaemon: false)
        let outcome = try await performJob(with: owner)
        let isSuccess = outcome.failure == nil && !outcome.isLate
        var restored = outcome
        if isSuccess || healthy != nil && !outcome.isLate { restored = await restore(with: owner) }
        if healthy != nil, restored.failure != nil || restored.isLate {
            fail(.healthy, "nothing is restored after the recovery: \(outcome.text) || \(restored.text)")
        }
        await stopOwner()
        return isSuccess ? restored : outcome
    }

    // MARK: The owner

    /// Every backup has a new file, which no earlier one has.
    private func backUp(with owner: DestinationOwner) async throws -> Outcome {
        files["large"] = stage.freshEntropy().bytes(6000)
        files["small"] = stage.freshEntropy().bytes(40)
        for (name, bytes) in files { disk.tree.write("\(DestinationOwner.set.paths[0])/\(name)", bytes) }
        let outcome = await owner.backUp(within: deadline)
        for snapshot in try await disk.catalog.snapshots() where contents[snapshot.id] == nil {
            contents[snapshot.id] = files
            newest = snapshot.id
        }
        return outcome
    }

    /// Restores the newest snapshot. Wrong bytes without an error always fail the case.
    private func restore(with owner: DestinationOwner) async -> Outcome {
        guard let newest else { return Outcome(failure: Failure(.notFound, "there is no snapshot")) }
        let (outcome, found) = await owner.restore("\(newest)", within: deadline)
        if outcome.failure == nil, !outcome.isLate, found != contents[newest] {
            fail(.truth, "the restore reports success, and its files differ from the snapshot's")
        }
        return outcome
    }

    private func startOwner(isDaemon: Bool) async throws -> DestinationOwner {
        let started = try await DestinationOwner(
            node, on: disk, machine: machine, using: destinations, isDaemon: isDaemon, quorum: quorum, in: network)
        owner = started
        return started
    }

    private func stopOwner() async {
        guard let owner = owner.take() else { return }
        let schedule = schedule.take()
        let stopped = Promise<Void>()
        Task {
            schedule?.cancel()
            await schedule?.value
            await owner.stop()
            stopped.fulfil(.success(()))
        }
        try? await stopped.wait(atMost: DestinationDeadline.stop, stage.clock)
        if stopped.current == nil { fail(.deadline, "the node does not stop") }
    }
}
