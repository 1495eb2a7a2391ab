import QuloudCore
import QuloudCrypto
import QuloudOwner
import QuloudTestKit
import Synchronization

/// How often audits catch whom they should: real audits of a real catalog, of three holders of which one cheats, in simulated time.
package final class CheatTrials: Sendable {
    /// What came of one way to cheat, asked for in one way.
    package struct Row: Sendable {
        package let name: String
        package let asking: String
        package private(set) var caught = 0
        package private(set) var tried = 0
        /// Copies that were taken for lost, and are there.
        package private(set) var wronged = 0
        private var (expected, variance) = (0.0, 0.0)

        init(_ name: String, _ asking: String) { (self.name, self.asking) = (name, asking) }

        /// - Parameter claimed: the chance that the documents promise.
        mutating func note(claimed: Double, caught: Bool, wronged: Int) {
            tried += 1
            self.caught += caught ? 1 : 0
            self.wronged += wronged
            expected += claimed
            variance += claimed * (1 - claimed)
        }

        package mutating func add(_ other: Row) {
            (caught, tried, wronged) = (caught + other.caught, tried + other.tried, wronged + other.wronged)
            (expected, variance) = (expected + other.expected, variance + other.variance)
        }

        package var claimed: Double { tried > 0 ? expected / Double(tried) : 0 }
        /// Exactly what was promised where it is certain, and else within five standard deviations: chance is further off once in two million times.
        package var isAsClaimed: Bool {
            wronged == 0 && tried > 0 && abs(Double(caught) - expected) <= 5 * variance.squareRoot() + 1e-6
        }
    }

    private static let (files, sampled, drawn) = (20, 10, 12)
    private let seed: UInt64
    private let folder: String
    private let scheduler: Scheduler
    private let clock: NodeClock
    private let fabric: SimulatedFabric
    private let draw: SharedDraw
    private let rows = Mutex<[Row]>([])

    /// - Parameter folder: for its catalogs.
    package init(seed: UInt64, in folder: String) {
        (self.seed, self.folder) = (seed, folder)
        scheduler = Scheduler(seed: seed, stepsMax: .max)
        clock = NodeClock(scheduler)
        var rules = SimulatedFabric.Rules()
        rules.hurries = false
        fabric = SimulatedFabric(time: clock, rules: rules)
        draw = SharedDraw(seed: seed, stream: 12)
    }

    /// On the thread that called `Simulation.prepare`. What went wrong with the trials themselves comes beside the rows.
    package func run(samples: Int) -> (rows: [Row], problem: String?) {
        let problem = scheduler.play(over: fabric) { [self] in try await tryAll(samples: samples) }
        return (rows.withLock { $0 }, problem)
    }

    private func note(_ name: String, _ asking: String, claimed: Double, caught: Bool, wronged: Int = 0) {
        rows.withLock { rows in
            let index = rows.firstIndex { $0.name == name && $0.asking == asking } ?? rows.endIndex
            if index == rows.endIndex { rows.append(Row(name, asking)) }
            rows[index].note(claimed: claimed, caught: caught, wronged: wronged)
        }
    }

    private func tryAll(samples: Int) async throws {
        let holders = try (1...3).map { try CheatingHolder(UInt8($0), fabric, clock) }
        for holder in holders { holder.serve() }
        defer { for holder in holders { holder.end() } }
        let plain = try await CheatedOwner(
            1, holders, clock, fabric, scheduler, in: folder, files: Self.files, seed: seed)
        for asking in Asking.allCases {
            try await plain.audit(asking)
            for cheat in Cheat.allCases {
                let (victims, honest) = (try await plain.some(1, draw), cheat == .borrows)
                let result = try await plain.audit(asking, while: cheat, of: victims)
                note(
                    cheat.rawValue + (honest ? ", identical copies" : ""), asking.rawValue, claimed: honest ? 0 : 1,
                    caught: result.caught, wronged: result.wronged)
            }
        }
        for _ in 0..<samples {
            let count = max(1, plain.copies * Self.sampled / 100)
            let result = try await plain.audit(
                .proofs, .sample(Self.drawn), while: .letsGo, of: try await plain.some(count, draw))
            let fraction = Double(count) / Double(plain.copies)
            note(
                "keeps \(100 - Self.sampled) %, and \(Self.drawn) copies are drawn", "proof of each",
                claimed: AuditSchedule.detection(sample: Self.drawn, lostFraction: fraction, holders: 3),
                caught: result.caught, wronged: result.wronged)
        }
        let within = try await plain.timeToDiscovery(of: try await plain.some(1, draw))
        note("lets go of one chunk", "by schedule, within cover_within", claimed: 1, caught: within)
        try await plain.end()

        let distinct = try await CheatedOwner(
            2, holders, clock, fabric, scheduler, in: folder, files: 4, seed: seed, pieces: "1 of 3")
        for asking in Asking.allCases {
            try await distinct.audit(asking)
            let result = try await distinct.audit(asking, while: .borrows, of: try await distinct.some(1, draw))
            note(
                Cheat.borrows.rawValue + ", pieces = \"1 of 3\"", asking.rawValue, claimed: 1, caught: result.caught,
                wronged: result.wronged)
        }
        try await distinct.end()
        for holder in holders { holder.end() }
        try await trySlowHolder()
    }

    /// One that reads a list for longer than anybody waits at first, since its operator wants it so.
    private func trySlowHolder() async throws {
        let holders = try (4...6).map {
            try CheatingHolder(UInt8($0), fabric, clock, auditRate: $0 == 4 ? Self.slowRate : nil)
        }
        for holder in holders { holder.serve() }
        defer { for holder in holders { holder.end() } }
        let owner = try await CheatedOwner(
            3, holders, clock, fabric, scheduler, in: folder, files: Self.files, seed: seed)
        for asking in Asking.allCases {
            let isWronged = try await owner.condemnsSomebody(asking)
            note("has everything, and reads slowly", asking.rawValue, claimed: 0, caught: isWronged)
        }
        try await owner.end()
    }
    private static let slowRate: Int64 = 10_000
}
