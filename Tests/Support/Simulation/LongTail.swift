import QuloudCore
import QuloudCrypto
import QuloudOwner
import QuloudTestKit
import Synchronization

/// A restore from friends behind ordinary lines, of which one may be much slower, in simulated time.
package struct LongTail: Sendable {
    package struct Miss: Error, CustomStringConvertible { package let description: String }

    /// Of the lines of all others, in Mbit/s.
    package static let usual = 20.0

    private let scheduler = Scheduler(seed: 1, stepsMax: .max)
    private var settings = OwnerSettings()
    private let slowest: Double
    private let others: Double
    private let size: Int

    /// - Parameters:
    ///   - pieces: as in the configuration; "none" for three copies. Every friend has something of every chunk.
    ///   - slowest: the line of one of them, in Mbit/s.
    package init(pieces: String, slowest: Double, others: Double = usual, size: Int = 64 << 20) {
        (self.slowest, self.others, self.size) = (slowest, others, size)
        settings.pieces = PieceCounts(pieces)
        settings.quorum = min(settings.quorum, settings.places)
        settings.cutting = others < 1 ? settings.cutting : .fixed
        // Only the restore is under test.
        settings.placement.giveUpAfter = .seconds(86_400)
    }

    /// How long the restore takes. On the thread that called `Simulation.prepare`.
    package func run() throws(Miss) -> Duration {
        var rules = SimulatedFabric.Rules()
        rules.hurries = false
        let clock = NodeClock(scheduler)
        let fabric = SimulatedFabric(time: clock, rules: rules)
        let took = Mutex(Duration.zero)
        let problem = scheduler.play(over: fabric) {
            let holders = try (1...settings.places).map { number in
                let line = SimulatedLine(
                    speed: (number == 1 ? slowest : others) * 125_000, delay: .milliseconds(15))
                return try CheatingHolder(UInt8(number), fabric, clock, over: line)
            }
            for holder in holders { holder.serve() }
            defer { for holder in holders { holder.end() } }
            try await clock.sleep(for: .seconds(1))
            let time = try await thereAndBack(fabric, clock)
            took.withLock { $0 = time }
        }
        if let problem { throw Miss(description: problem) }
        return took.withLock { $0 }
    }

    private func thereAndBack(_ fabric: SimulatedFabric, _ clock: NodeClock) async throws -> Duration {
        let (entropy, tree, target) = (SeededEntropy(seed: 99), InMemoryTree(), InMemoryTree())
        let context = OwnerContext(
            keys: try OwnerKeys(root: SecretBytes(copying: entropy.bytes(OwnerKeys.rootCount))),
            catalog: InMemoryOwnerCatalog(), fabric: fabric.owner(), time: clock, entropy: entropy, settings: settings,
            ownNode: nil)
        tree.write("/home/film", ChaCha20.stream(size, key: SecretBytes(copying: entropy.bytes(32))))
        let made = try await Backup(context, tree: tree) { _ in }.run(BackupTask([InMemoryTree.path("/home")]))
        guard made.isProtected else { throw Miss(description: "not every friend took its part") }
        let start = clock.uptime
        let done = try await Restore(context, target: target.restoring(into: "/out")) { _ in }.run(
            made.snapshot, select: [])
        guard done.problems == 0, done.bytes == size else { throw Miss(description: "not everything came back") }
        return clock.uptime - start
    }
}
