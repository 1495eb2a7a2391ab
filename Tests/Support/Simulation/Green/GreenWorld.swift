import QuloudCore
import QuloudMembership
import QuloudOwner
import QuloudSQLite
import QuloudServices
import QuloudTestKit

/// One seed of `green-is-true`: a household lives through some episodes, and its status is checked against restores.
final class GreenWorld {
    let stage: GreenStage
    let tally: Tally
    var sources: GreenSources
    var ledger = GreenLedger()
    var owner: GreenMachine
    /// Stands for the owner's current recovery words.
    var words: UInt8 = 1
    var hub: HubService
    /// Members whose disks exist, switched on or off.
    var holders: [GreenHolder] = []
    var holdersMade = 0
    /// The holder that runs the broker; nil when the owner does.
    var host: NodeID?
    /// Holders whose disks are gone, and which the owner has not declared lost.
    var lostHolders: Set<NodeID> = []
    /// The vault has trustees and an heir.
    var hasHeir = false
    /// A holder went away, and no liveness check or backup has run since. This is the one time that status is not judged.
    var hasUnseenAbsence = false
    /// A disk was lost against the owner's will since the last successful recovery, so damage is not the node's fault.
    var mayHaveLostData = false
    private let folder: String
    private var databases: [SQLiteOwnerCatalog] = []

    var plan: GreenPlan { stage.plan }
    var draw: SharedDraw { stage.draw }

    /// - Parameter folder: empty, for catalogs.
    init(seed: UInt64, on stage: GreenStage, in folder: String, tally: Tally) async throws {
        (self.stage, self.folder, self.tally) = (stage, folder, tally)
        sources = GreenSources(seed: seed)
        let (disk, database) = try await Self.disk(at: "\(folder)/0.sqlite", on: stage)
        databases = database.map { [$0] } ?? []
        owner = try await GreenMachine(
            "owner", words: words, disk: disk, tree: sources.tree, sets: stage.plan.sets, on: stage)
        hub = try Self.hub(host: disk.node, named: "owner", of: [], on: stage)
    }

    /// - Throws: `Violation`.
    func run() async throws {
        describePlan()
        for _ in 0..<plan.holdersOffSite { try addHolder() }
        for _ in 0..<plan.holdersOnSite { try addHolder(isOnSite: true) }
        if !plan.isHost { host = holders.first?.member.node }
        try publishRoster()
        try await stage.clock.sleep(for: .seconds(5))
        for set in plan.sets { try await backUp(set) }
        for episode in plan.episodes {
            if draw({ $0.chance(0.1) }) { try await examine() }
            stage.log(episode.rawValue)
            try await play(episode)
            try await playLinkEpisode()
            try await checkPromisedAreListed()
        }
        try await examine()
        if draw({ $0.chance(0.3) }) { try await checkHealthyIsGreen() }
        if plan.hasDelegate { try await playDelegation() } else { try await playSilentLoss() }
    }

    func end() async {
        owner.end()
        for holder in holders { holder.end() }
        stage.links?.end()
        for database in databases { try? await database.close() }
    }

    func play(_ episode: GreenEpisode) async throws {
        switch episode {
        case .backup: try await editAndBackUp(someSet())
        case .upkeep: try await runSchedule()
        case .restart: try await restart(on: owner.disk)
        case .hoursPass: try await passHours()
        case .sourceTrouble: try await troubleSource()
        case .prune:
            try await forgetSomething(of: someSet())
            await prune()
            try await letHoldersSweep()
        case .pruneBesideBackup: try await pruneBesideBackup()
        case .pin: try await togglePin()
        case .undelete: try await undelete()
        case .reseal: try await reseal()
        case .rootRotation: try await rotateRoot()
        case .events: await writeEvents()
        case .trustees: try await chooseTrustees()
        case .holderOff: switchHolder()
        case .holderLost: try await loseHolder()
        case .removal: try await removeMember()
        case .drain: try await drainMember()
        case .machineLost: try await loseMachine()
        }
    }

    func someSet() -> BackupSet { plan.sets[draw { $0.index(plan.sets.count) }] }

    func reach(_ milestone: GreenMilestone) { tally.state(milestone.rawValue) }

    // MARK: The owner's node

    /// Runs the daemon's own schedule until each of its regular jobs has had a turn.
    func runSchedule() async throws {
        let service = owner.service
        let schedule = Task { await OwnerSchedule(service).run() }
        try await stage.clock.sleep(for: .seconds(100))
        while try await !service.status().work.isEmpty { try await stage.clock.sleep(for: .seconds(2)) }
        schedule.cancel()
        await schedule.value
        hasUnseenAbsence = false
    }

    func restart(on disk: GreenMachine.Disk, adding more: [BackupSet] = []) async throws {
        owner.end()
        owner = try await GreenMachine(
            "owner", words: words, disk: disk, tree: sources.tree, sets: plan.sets + more, on: stage)
        owner.join(hub, asHost: plan.isHost)
    }

    func newDisk() async throws -> GreenMachine.Disk {
        let (disk, database) = try await Self.disk(at: "\(folder)/\(databases.count).sqlite", on: stage)
        if let database { databases.append(database) }
        return disk
    }

    private static func disk(
        at path: String, on stage: GreenStage
    ) async throws -> (GreenMachine.Disk, SQLiteOwnerCatalog?) {
        guard stage.plan.usesSQLite else { return (try GreenMachine.Disk(on: stage), nil) }
        let database = try await SQLiteOwnerCatalog.open(at: path, executor: SimulatedExecutor(stage.scheduler))
        return (try GreenMachine.Disk(database, on: stage), database)
    }

    private func passHours() async throws {
        stage.scheduler.pass(.seconds(3600 * draw { $0.int(1...30) }))
        try await runSchedule()
    }

    private func describePlan() {
        stage.log(
            "quorum \(plan.settings.quorum), trash \(plan.trash), host: \(plan.isHost), SQLite: \(plan.usesSQLite), "
                + "\(plan.holdersOffSite) holders off site and \(plan.holdersOnSite) on site")
        for set in plan.sets {
            let pieces = set.pieces.flatMap(\.self)?.description ?? "no"
            stage.log(
                "\(set.name): \(set.paths), quorum \(set.quorum ?? 0), \(pieces) pieces, keeps \(set.keep.last), "
                    + "vault \(set.vault)")
        }
        if plan.haveSharedChunks { reach(.sharedChunks) }
        if plan.usesSQLite { reach(.realCatalog) }
    }
}
