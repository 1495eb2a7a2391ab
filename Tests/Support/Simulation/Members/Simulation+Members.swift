import Synchronization

extension Simulation {
    /// Runs one seed of a `MemberWorld`. Returns what did not hold; nil if everything did.
    package static func runMembers(_ seed: UInt64, isVerbose: Bool) -> Violation? {
        SeededSodium.seed(seed)
        let stage = GreenStage(seed: seed, tally: Tally(), isVerbose: isVerbose)
        let found = Mutex<Violation?>(nil)
        let problem = stage.scheduler.play(over: stage.fabric) {
            let world = try MemberWorld(on: stage)
            do { try await world.run() } catch {
                let early = Violation(invariant: Invariant.terminates.rawValue, text: "the story ended early: \(error)")
                found.withLock { $0 = error as? Violation ?? early }
            }
            await world.end()
            stage.links?.end()
        }
        return found.withLock { $0 } ?? problem.map { Violation(invariant: Invariant.terminates.rawValue, text: $0) }
    }
}
