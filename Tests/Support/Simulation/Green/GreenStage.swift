import QuloudCore
import QuloudMembership
import QuloudServices
import QuloudSystem
import QuloudTestKit
import Synchronization

/// What all nodes of one seed share: time, the broker, randomness and the transcript.
final class GreenStage: Sendable {
    let plan: GreenPlan
    let scheduler: Scheduler
    let clock: NodeClock
    let fabric: SimulatedFabric
    let draw: SharedDraw
    /// nil in half of the households.
    let links: LinkWorld?
    /// The first that the links' oracle found. It does not end the story.
    let linkViolation: Latest<Violation?>
    let disks: SleepingDisks
    private let isVerbose: Bool
    private let slowReleases = Atomic(false)

    /// - Parameter isLong: the story has no limit on its steps, and no links, whose keep-alives would be most of them.
    init(seed: UInt64, tally: Tally, isVerbose: Bool, isLong: Bool = false) {
        self.isVerbose = isVerbose
        draw = SharedDraw(seed: seed, stream: 21)
        plan = draw { GreenPlan(seed: seed, &$0) }
        scheduler = isLong ? Scheduler(seed: seed, stepsMax: .max) : Scheduler(seed: seed)
        clock = NodeClock(scheduler)
        disks = SleepingDisks(clock)
        var rules = SimulatedFabric.Rules()
        rules.hurries = false
        fabric = SimulatedFabric(time: clock, rules: rules)
        let found = Latest<Violation?>(nil)
        linkViolation = found
        if LinkWorld.exists(for: seed), !isLong {
            links = LinkWorld(seed: seed, scheduler: scheduler, tally: tally, isVerbose: isVerbose) { invariant, text in
                found.set(found.value ?? Violation(invariant: invariant.rawValue, text: text))
            }
        } else {
            links = nil
        }
        links?.oracle.tap { [scheduler] in scheduler.record($0.bytes.prefix(32)) }
        let network = SharedDraw(seed: seed, stream: 22)
        fabric.tap { [scheduler] in scheduler.record($0.bytes.prefix(32)) }
        // Messages overtake each other, but none is lost: the other worlds cover an unreliable network.
        fabric.intercept { [weak self] crossing in
            if let fate = self?.disks.fate(of: crossing) { return fate }
            let isSlow = crossing.kind == .question(.release) && self?.slowReleases.load(ordering: .relaxed) == true
            return network { isSlow || $0.chance(0.1) ? .delay($0.milliseconds(1...(isSlow ? 2000 : 100))) : .pass }
        }
    }

    /// Lets a backup overtake the requests to release chunks.
    func setReleasesSlow(_ areSlow: Bool) { slowReleases.store(areSlow, ordering: .relaxed) }

    /// The owner's view of the members.
    let friends = FriendBook()

    func freshEntropy() -> SeededEntropy { SeededEntropy(seed: draw { $0.next() }) }

    func log(_ text: @autoclosure () -> String) {
        if isVerbose { StandardStream.output.write("\(scheduler.uptime.wholeMilliseconds) ms  \(text())\n") }
    }

    func logger(_ name: String) -> Logger {
        guard isVerbose else { return .silent }
        return Logger(level: .info, style: .text(time: false)) { [self] in log("    \(name): \($0.dropLast())") }
    }

    /// A running node for operations to work on. Restores go into `target`.
    func services(of node: NodeID, owner: OwnerService?, target: InMemoryTree = InMemoryTree()) -> NodeServices {
        let unused = Failure(.notFound, "this simulated node has no such part")
        var services = NodeServices(
            node: node, dataDirectory: "/data", isRunning: true,
            owner: { () throws(Failure) in
                guard let owner else { throw unused }
                return owner
            },
            openTarget: { (folder, overwrite) throws(TreeError) in
                target.restoring(into: String(decoding: folder, as: UTF8.self), overwrite: overwrite)
            },
            openScratch: { (_, _) throws(TreeError) in throw TreeError(.failed, unused.message) },
            openStream: { _ in InMemoryTree() }, openStore: { _ in throw unused }, holderStatus: { nil },
            machineStatus: { MachineStatus() })
        services.now = { [clock] in clock.now }
        services.openCatalog = { InMemoryOwnerCatalog() }
        return services
    }
}
