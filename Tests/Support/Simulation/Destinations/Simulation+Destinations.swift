import QuloudCore

/// What came of one case of the conformance table.
package struct DestinationResult: Sendable {
    /// The promises, by the word that begins a problem.
    enum Point: String {
        case deadline, truth, recovery
        case healthy = "healthy destination"
        case story
    }

    package var problems: [String] = []
    /// The commands that hints have printed.
    package var commands: Set<String> = []
    /// The simulated time of the operation.
    package var took = Duration.zero
}

extension Simulation {
    /// More than this means that something spins.
    private static let destinationSteps = 2_000_000

    package static func run(_ cell: DestinationCase, seed: UInt64, isVerbose: Bool) -> DestinationResult {
        SeededSodium.seed(seed)
        let stage = GreenStage(seed: seed, tally: Tally(), isVerbose: isVerbose, isLong: true)
        let result = Latest(DestinationResult())
        stage.scheduler.after(steps: destinationSteps) { [weak stage] in stage?.scheduler.stop() }
        let problem = stage.scheduler.play(over: stage.fabric) {
            let network = DestinationNetwork(on: stage, isVerbose: isVerbose)
            defer { network.end() }
            let world = try DestinationWorld(cell, in: network, result: result)
            do { try await world.run() } catch { world.fail(.story, Failure(explaining: error).message) }
            await world.end()
        }
        if let problem { result.update { $0.problems.append("\(DestinationResult.Point.story.rawValue): \(problem)") } }
        return result.value
    }
}
