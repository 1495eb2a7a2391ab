import QuloudCore
import QuloudOwner
import QuloudPresentation
import QuloudServices
import QuloudTestKit
import Synchronization

/// `quiet-when-well`: a household that wants three replicas leads an ordinary life, and status must never ask for
/// attention, not even during a backup. The machines are awake for some minutes twice a day, and stand still in between.
final class QuietYear {
    /// Consecutive seeds take turns.
    private enum Household: CaseIterable {
        case friends, friendsAndStores
        /// A disk and a bucket, and from the third day on one friend.
        case storesFirst
    }

    private let household: Household
    private let stores: QuietStores?
    private let stage: GreenStage
    private var life: OrdinaryLife
    private var holders: [GreenHolder] = []
    private var owner: GreenMachine
    private var schedule: Task<Void, Never>?
    private var readsDuringBackups = 0

    private static let awake: Duration = .seconds(700)

    init(seed: UInt64, on stage: GreenStage) async throws {
        self.stage = stage
        household = Household.allCases[Int((seed - 1) % UInt64(Household.allCases.count))]
        stores = household == .friends ? nil : try QuietStores(on: stage)
        life = OrdinaryLife(seed: seed)
        owner = try await GreenMachine(
            "owner", words: 1, disk: GreenMachine.Disk(on: stage), tree: life.tree, sets: OrdinaryLife.sets(), on: stage
        )
    }

    /// - Throws: `Violation`.
    func run(days: Int) async throws {
        if household != .storesFirst { holders = try (1...3).map { try GreenHolder($0, isOnSite: false, on: stage) } }
        try await reboot()
        for day in 1...days {
            life.live(day: day)
            if household == .storesFirst, day == 3 { try await findFriend() }
            let away = stage.draw { $0.chance(0.15) && day > 1 ? $0.one(of: holders) : nil }
            away?.setOffline(true)
            if day % 7 == 1 { try await owner.perform(BackupRequest(set: "cron")) }
            try await wake(on: day)
            away?.setOffline(false)
            if stage.draw({ $0.chance(0.05) }) { try await reboot() }
            try await wake(on: day, leavingDiskPlugged: day % 5 != 4)
        }
        guard readsDuringBackups > 0 else { throw Self.violation("status was never read during a backup") }
        let holds = try await owner.snapshots().count {
            $0.notes.set == "camera" && $0.notes.hold(at: stage.clock.now) != nil
        }
        // Only the backups before the set had a history may have caused one.
        guard holds <= (days > 100 ? 0 : 3) else { throw Self.violation("rotating recordings hold \(holds) snapshots") }
    }

    func end() async {
        schedule?.cancel()
        await stores?.close()
        owner.end()
        for holder in holders { holder.end() }
        stage.links?.end()
    }

    private func findFriend() async throws {
        holders = [try GreenHolder(1, isOnSite: false, on: stage)]
        try await reboot()
    }

    private func reboot() async throws {
        schedule?.cancel()
        await schedule?.value
        await stores?.close()
        owner.end()
        owner = try await GreenMachine(
            "owner", words: 1, disk: owner.disk, tree: life.tree, sets: OrdinaryLife.sets(), on: stage,
            isAlone: holders.isEmpty)
        try await stores?.attach(to: owner)
        owner.join(try GreenWorld.hub(host: owner.disk.node, named: "owner", of: holders, on: stage), asHost: true)
        try await stage.clock.sleep(for: .seconds(5))
        schedule = Task { [service = owner.service] in await OwnerSchedule(service).run() }
    }

    private func wake(on day: Int, leavingDiskPlugged isPlugged: Bool = true) async throws {
        let start = stage.clock.uptime
        while stage.clock.uptime - start < Self.awake || !owner.service.board.work.isEmpty {
            let isBackingUp = owner.service.board.work.contains { $0.kind == .backup }
            if isBackingUp {
                readsDuringBackups += 1
                try await requireGreen("day \(day), during a backup")
            }
            try await stage.clock.sleep(for: stage.draw { $0.milliseconds(isBackingUp ? 10...200 : 100...900) })
        }
        try await requireGreen("day \(day)")
        // Not in the middle of work: a disk that is pulled then is a failure.
        if let disk = stores?.disk, disk.isPlugged != isPlugged {
            disk.setPlugged(isPlugged)
            await owner.service.context.stores.lookAgain.value()
        }
        stage.scheduler.pass(.seconds(43_200) - (stage.clock.uptime - start))
    }

    private func requireGreen(_ moment: String) async throws {
        let report = try await owner.perform(StatusRequest())
        let status = report.examined(TimeText(now: stage.clock.now.milliseconds, isUTC: true))
        guard status.isGreen else { throw Self.violation("\(moment): \(status.alarms)") }
    }

    private static func violation(_ text: String) -> Violation {
        Violation(invariant: Invariant.quietWhenWell.rawValue, text: text)
    }
}

extension Simulation {
    /// Returns what alarmed the household; nil if nothing did.
    package static func runQuiet(days: Int, seed: UInt64, isVerbose: Bool) -> Violation? {
        SeededSodium.seed(seed)
        let stage = GreenStage(seed: seed, tally: Tally(), isVerbose: isVerbose, isLong: true)
        let found = Mutex<Violation?>(nil)
        let problem = stage.scheduler.play(over: stage.fabric) {
            let year = try await QuietYear(seed: seed, on: stage)
            do { try await year.run(days: days) } catch let violation as Violation {
                found.withLock { $0 = violation }
            } catch {
                await year.end()
                throw error
            }
            await year.end()
        }
        return found.withLock { $0 } ?? problem.map { Violation(invariant: Invariant.terminates.rawValue, text: $0) }
    }
}
