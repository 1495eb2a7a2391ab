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
        let violation = stage.linkViolation.value ?? found.withLock { $0 }
        return Outcome(
            seed: seed,
            violation: violation ?? problem.map { Violation(invariant: Invariant.terminates.rawValue, text: $0) },
            steps: scheduler.steps, digest: scheduler.digest,
            nodeTime: (scheduler.uptime - scheduler.passed) * (stage.plan.holdersOffSite + stage.plan.holdersOnSite + 1)
        )
    }
}
