import Glibc
import QuloudCore
import QuloudServices
import QuloudTestKit
import Synchronization

/// A year of a household in simulated time, on real databases: four backup sets a day with a rule that forgets, of which two are copied, one lies in
/// pieces and one in copies that all differ; friends who switch their machines off for days, two whose nodes are lost and replaced; a file that is
/// a month old restored each week, drills, and the loss of the household's own machine.
/// Machines are awake for some minutes twice a day, and stand still in between.
package final class Year: Sendable {
    package struct Month: Sendable {
        package var snapshots = 0
        package var chunks = 0
        /// One copy of each chunk that is wanted.
        package var sealedBytes: Int64 = 0
        /// At all friends.
        package var heldBytes: Int64 = 0
        package var catalogBytes = 0
        /// Of the household's line, in this month.
        package var sentBytes = 0
        package var receivedBytes = 0
        /// Of all machines together, in this month.
        package var processorTime: Duration = .zero
    }
    package struct Outcome: Sendable {
        package var months: [Month] = []
        package var restored = 0
        package var drills = 0
        /// What was not as promised.
        package var problems: [String] = []
    }

    private static let friends = 7
    /// Seconds, twice a day.
    private static let awake: Int64 = 300
    private let days: Int
    private let folder: String
    private let scheduler: Scheduler
    private let clock: NodeClock
    private let fabric: SimulatedFabric
    private let household: Household
    private let draw: SharedDraw
    private let state = Mutex(Outcome())

    /// - Parameter folder: empty.
    package init(days: Int, in folder: String, seed: UInt64 = 1) {
        self.days = days
        self.folder = folder
        scheduler = Scheduler(seed: seed, stepsMax: .max)
        clock = NodeClock(scheduler)
        var rules = SimulatedFabric.Rules()
        rules.hurries = false
        fabric = SimulatedFabric(time: clock, rules: rules)
        household = Household(seed: seed)
        draw = SharedDraw(seed: seed, stream: 13)
    }

    /// On the thread that called `Simulation.prepare`.
    package func run() -> Outcome {
        if let problem = scheduler.play(over: fabric, live) { complain(problem) }
        return state.withLock { $0 }
    }

    private func complain(_ text: String) { state.withLock { $0.problems.append(text) } }

    private func live() async throws {
        var friends: [YearHolder] = []
        for number in 1...Self.friends { friends.append(try await friend(number)) }
        var owner = try await YearOwner(1, in: folder, household, fabric, clock, scheduler)
        var running = owner.runs()
        var memory = Memory()
        var meter = Meter()
        for day in 1...days {
            household.live(day: day)
            churn(friends, day: day)
            if day == days / 4 || day == days / 2 {
                // A disk dies; the friend buys another one a week later.
                friends.removeFirst().end()
            }
            if day == days / 4 + 7 || day == days / 2 + 7 { friends.append(try await friend(Self.friends + day)) }
            if day == days * 3 / 4 {
                running.cancel()
                await owner.end()
                owner = try await YearOwner(2, in: folder, household, fabric, clock, scheduler)
                _ = try await owner.service.recover { _ in }
                running = owner.runs()
                meter.line = (0, 0)
            }
            for _ in 0..<2 {
                try await clock.sleep(for: .seconds(Self.awake))
                scheduler.pass(.seconds(86_400 / 2 - Self.awake))
            }
            try await memory.note(owner, household)
            if day % 7 == 0 { try await restore(memory, owner) }
            if day % 30 == 0 || day == days { try await note(owner, friends, &meter) }
        }
        try await check(owner, friends)
        running.cancel()
        for friend in friends { friend.end() }
        await owner.end()
    }

    /// Now and then one of them is away for three days: that is no loss.
    private func churn(_ friends: [YearHolder], day: Int) {
        guard day % 3 == 0 else { return }
        for friend in friends { friend.setAway(false) }
        if draw({ $0.chance(0.4) }), day + 3 < days { draw { $0.one(of: friends) }?.setAway(true) }
    }

    private func friend(_ number: Int) async throws -> YearHolder {
        try await YearHolder(number, in: folder, fabric, clock, scheduler)
    }

    // MARK: Restoring what is a month old

    /// One file of each snapshot, as it was.
    private struct Memory {
        var files: [SnapshotID: (path: String, content: [UInt8])] = [:]

        mutating func note(_ owner: YearOwner, _ household: Household) async throws {
            for snapshot in try await owner.catalog.snapshots() where files[snapshot.id] == nil {
                files[snapshot.id] = household.some(of: snapshot.notes.set)
            }
        }
    }

    private func restore(_ memory: Memory, _ owner: YearOwner) async throws {
        let old = try await owner.catalog.snapshots().filter { clock.now.since($0.createdAt) > .seconds(28 * 86_400) }
        guard let snapshot = old.last, let wanted = memory.files[snapshot.id],
            let path = TreePath(Array(wanted.path.utf8))
        else { return }
        let target = InMemoryTree()
        // Paths are relative to what all folders of a snapshot have in common.
        let base = Array(snapshot.base.dropFirst())
        let inside = base.isEmpty ? path : TreePath(Array(path.bytes.dropFirst(base.count + 1))) ?? path
        _ = try await owner.service.restore(
            snapshot, [inside], into: target.restoring(into: "/out"), observer: { _ in })
        let found = target.sketch("/out").first { $0.key.hasSuffix(wanted.path.split(separator: "/").last ?? "") }
        if found?.value.content != wanted.content {
            complain("\(wanted.path) of \(snapshot.id.short) did not come back as it was")
        }
        state.withLock { $0.restored += 1 }
    }

    // MARK: Measuring

    /// What was read off last.
    private struct Meter {
        var line = (up: 0, down: 0)
        var processor: Duration = .zero
    }

    private func note(_ owner: YearOwner, _ friends: [YearHolder], _ meter: inout Meter) async throws {
        let summary = try await owner.catalog.summary()
        var month = Month()
        (month.snapshots, month.chunks, month.sealedBytes) = (summary.snapshots, summary.chunks, summary.sealedBytes)
        for friend in friends { month.heldBytes += try await friend.stored }
        var file = stat()
        month.catalogBytes = stat(owner.catalogFile, &file) == 0 ? Int(file.st_size) : 0
        let (line, processor) = (owner.line.carried, Duration.microseconds(clock_t(Glibc.clock())))
        (month.sentBytes, month.receivedBytes) = (line.up - meter.line.up, line.down - meter.line.down)
        month.processorTime = processor - meter.processor
        meter = Meter(line: line, processor: processor)
        state.withLock { $0.months.append(month) }
    }

    /// Nothing is below what was wanted, and nothing grew that should not have.
    private func check(_ owner: YearOwner, _ friends: [YearHolder]) async throws {
        let status = try await owner.service.status()
        if status.chunksBelowQuorum > 0 { complain("\(status.chunksBelowQuorum) chunks are on too few nodes") }
        for set in status.sets where set.snapshots > 7 + 4 + 12 + 1 {
            complain("\(set.name) has \(set.snapshots) snapshots")
        }
        for set in status.sets where set.problem != nil { complain("\(set.name): \(set.problem ?? "")") }
        for drill in status.drills {
            let age = clock.now.since(Timestamp(milliseconds: drill.finishedAt))
            if drill.failed > 0 || age > .seconds(31 * 86_400) { complain("no good drill of \(drill.set) for \(age)") }
        }
        state.withLock { $0.drills = status.drills.count }
        guard days >= 60, status.drills.count == Household.sets.count, let last = state.withLock(\.months.last) else {
            return complain("\(status.drills.count) sets were drilled")
        }
        // What was let go stays for a guard of a month and a week in the trash; and what the lost machine was yet to let go, until its leases
        // end.
        if last.heldBytes > last.sealedBytes * 3 * 2 { complain("friends keep \(last.heldBytes) bytes") }
    }
}
