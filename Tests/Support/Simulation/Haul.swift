import QuloudCore
import QuloudCrypto
import QuloudOwner
import QuloudTestKit
import Synchronization

/// Gigabytes over slow lines that are broken off again and again, in simulated time: an owner publishes sealed chunks of full
/// size through `BrokerWait`, a holder fetches each and says so. Nothing is sealed, and all chunks are the same bytes: what
/// is tried is the way, not the content.
package final class Haul: Sendable {
    package struct Outcome: Sendable {
        /// Chunks that the owner heard of, of so many.
        package var arrived = 0
        package var chunks = 0
        package var interruptions = 0
        /// Bytes of all chunks, and what the lines were given to carry.
        package var payload = 0
        package var sent = 0
        package var fetched = 0
        package var time: Duration = .zero
        /// How long the line needs for the bytes alone.
        package var least: Duration = .zero
        package var hasEnded = false

        // What was under way is lost with each interruption: two chunks at most, and some time to find out.
        package var sentMax: Int { payload + payload / 100 + interruptions * 2 * Haul.size }
        package var timeMax: Duration { least * 11 / 10 + .seconds(90) * interruptions }
        /// Everything arrived, little of it was sent twice, and it did not take much more time than the line needs.
        package var isGood: Bool {
            hasEnded && arrived == chunks && sent <= sentMax && fetched <= sentMax && time <= timeMax
        }
    }

    private static let size = Limits.sealedChunkSizeMax
    private static let mailbox = MailboxID.numbered(1)
    private static let node = NodeID.numbered(1)

    private let scheduler: Scheduler
    private let clock: NodeClock
    private let fabric: SimulatedFabric
    private let draw: SharedDraw
    private let chunks: Int
    private let lines: [SimulatedLine]
    private let owner: SimulatedConnection
    private let holder: SimulatedConnection
    private let patient: BrokerWait
    private let state = Mutex((arrived: Set<ChunkID>(), interruptions: 0, next: 0))

    /// - Parameters:
    ///   - speed: of both lines, bytes in a second.
    ///   - delay: of both lines, one way.
    package init(gibibytes: Int, speed: Double = 131_072, delay: Duration = .milliseconds(150), seed: UInt64 = 1) {
        chunks = (gibibytes << 30) / Self.size
        scheduler = Scheduler(seed: seed, stepsMax: chunks * 2000)
        clock = NodeClock(scheduler)
        var rules = SimulatedFabric.Rules()
        rules.hurries = false
        fabric = SimulatedFabric(time: clock, rules: rules)
        draw = SharedDraw(seed: seed, stream: 4)
        lines = [SimulatedLine(speed: speed, delay: delay), SimulatedLine(speed: speed, delay: delay)]
        owner = fabric.owner(over: lines[0])
        holder = fabric.holder(Self.node, over: lines[1])
        patient = BrokerWait(BrokerWatch(), time: clock, patience: .seconds(600))
    }

    /// On the thread that called `Simulation.prepare`.
    package func run() -> Outcome {
        let time = Mutex(Duration.zero)
        let problem = scheduler.play(over: fabric) { [self] in
            await work()
            time.withLock { $0 = scheduler.uptime }
        }
        let (arrived, interruptions) = state.withLock { ($0.arrived.count, $0.interruptions) }
        return Outcome(
            arrived: arrived, chunks: chunks, interruptions: interruptions, payload: chunks * Self.size,
            sent: lines[0].carried.up, fetched: lines[1].carried.down, time: time.withLock { $0 },
            least: .milliseconds(Int64(Double(chunks * Self.size) * 1000 / lines[0].speed)), hasEnded: problem == nil)
    }

    private func work() async {
        try? await patient.retrying { () throws(FabricError) in try await owner.open(Self.mailbox) }
        await withTaskGroup(of: Void.self) { group in
            for _ in 0..<6 { group.addTask { [self] in await publish() } }
            group.addTask { [self] in await collect() }
            let others = [Task { [self] in await hold() }, Task { [self] in await breakOff() }]
            await group.waitForAll()
            for task in others { task.cancel() }
        }
    }

    private func nextChunk() -> ChunkID? {
        state.withLock { state in
            guard state.next < chunks else { return nil }
            state.next += 1
            return .numbered(UInt64(state.next))
        }
    }

    private func publish() async {
        let bytes = [UInt8](repeating: 0, count: Self.size)
        while let chunk = nextChunk() {
            do {
                try await patient.uploading(probing: owner) { () throws(FabricError) in
                    try await owner.publish(bytes, as: chunk, in: Self.mailbox)
                }
                let ticket = Ticket(address: .node(Self.node), chunk: chunk, request: chunk.value.bytes)
                try await patient.uploading(probing: owner) { () throws(FabricError) in
                    try await owner.publish([ticket])
                }
            } catch {
                // What patience did not help: that chunk is missed at the end.
                return
            }
        }
    }

    private func collect() async {
        while !Task.isCancelled, state.withLock({ $0.arrived.count }) < chunks {
            let deliveries = try? await patient.retrying { () throws(FabricError) in
                try await owner.receipts(in: Self.mailbox, limit: 64, wait: .seconds(60))
            }
            guard let deliveries else { return }
            let arrived = deliveries.compactMap { Bytes32($0.payload).map(ChunkID.init) }
            state.withLock { $0.arrived.formUnion(arrived) }
            await owner.free(arrived, in: Self.mailbox)
            try? await owner.settle(deliveries, .done)
        }
    }

    /// A holder: one chunk after the other, as a slow line has it.
    private func hold() async {
        while !Task.isCancelled {
            do {
                let tickets = try await holder.tickets(from: .node(Self.node), limit: 1, wait: .seconds(60))
                for ticket in tickets { try await take(ticket) }
            } catch {
                try? await clock.sleep(for: .seconds(1))
            }
        }
    }

    private func take(_ ticket: Delivery) async throws {
        guard let chunk = Bytes32(ticket.payload).map(ChunkID.init) else { return }
        let beating = Task { [clock, holder] in
            while (try? await clock.sleep(for: .seconds(15))) != nil { try? await holder.settle([ticket], .working) }
        }
        defer { beating.cancel() }
        if try await holder.fetch(chunk, from: Postbox(Self.node, Self.mailbox), { $0.count }) == Self.size {
            try await holder.send(ticket.payload, to: Postbox(Self.node, Self.mailbox))
        }
        try await holder.settle([ticket], .done)
    }

    /// Every few minutes a line is broken off, or the broker is away for a while.
    private func breakOff() async {
        while (try? await clock.sleep(for: draw { $0.seconds(120...900) })) != nil {
            state.withLock { $0.interruptions += 1 }
            switch draw({ $0.index(3) }) {
            case 0: owner.breakOff()
            case 1: holder.breakOff()
            default:
                fabric.setReachable(false)
                try? await clock.sleep(for: draw { $0.seconds(1...120) })
                fabric.setReachable(true)
            }
        }
    }
}
