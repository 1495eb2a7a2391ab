import QuloudCore
import QuloudTestKit
import Synchronization

extension Simulation {
    /// Runs one seed of the households in which `green-is-true` is checked.
    package static func runGreen(_ seed: UInt64, tally: Tally, isVerbose: Bool = false) -> Outcome {
        SeededSodium.seed(seed)
        SeededSQLite.seed(seed)
        let stage = GreenStage(seed: seed, tally: tally, isVerbose: isVerbose)
        let found = Mutex<Violation?>(nil)
        let problem = stage.scheduler.play(over: stage.fabric) {
            try await withTemporaryFolder(below: SimulatedDisk.place) { folder in
                let world = try await GreenWorld(seed: seed, on: stage, in: folder, tally: tally)
                do { try await world.run() } catch {
                    let violation =
                        error as? Violation
                        ?? Violation(invariant: Invariant.terminates.rawValue, text: "the story ended early: \(error)")
                    found.withLock { $0 = violation }
                }
                await world.end()
            }
        }
        if problem == nil { stage.links?.oracle.checkAllAreClosed() }
        let scheduler = stage.scheduler
        var violation = stage.linkViolation.value ?? found.withLock { $0 }
        if violation == nil, problem == nil, seed % 3 < 2 { violation = runStores(seed, tally, isVerbose) }
        return Outcome(
            seed: seed,
            violation: violation ?? problem.map { Violation(invariant: Invariant.terminates.rawValue, text: $0) },
            steps: scheduler.steps, digest: scheduler.digest,
            nodeTime: (scheduler.uptime - scheduler.passed) * (stage.plan.holdersOffSite + stage.plan.holdersOnSite + 1)
        )
    }
}

extension Simulation {
    /// The same for a household with its own disks and a bucket, or with sets that choose among its destinations.
    private static func runStores(_ seed: UInt64, _ tally: Tally, _ isVerbose: Bool) -> Violation? {
        let stage = GreenStage(seed: seed, tally: tally, isVerbose: isVerbose, isLong: true)
        let found = Mutex<Violation?>(nil)
        let problem = stage.scheduler.play(over: stage.fabric) {
            try await withTemporaryFolder(below: SimulatedDisk.place) { folder in
                let world = try await StoreWorld(seed: seed, on: stage, in: folder, tally: tally)
                do { try await seed % 3 == 0 ? world.run() : ReachWorld(world, seed: seed).run() } catch {
                    let early = Violation(
                        invariant: Invariant.terminates.rawValue, text: "the story ended early: \(error)")
                    found.withLock { $0 = error as? Violation ?? early }
                }
                await world.end()
            }
        }
        return found.withLock { $0 } ?? problem.map { Violation(invariant: Invariant.terminates.rawValue, text: $0) }
    }
}
