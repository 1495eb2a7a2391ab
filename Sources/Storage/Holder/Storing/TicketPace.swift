import QuloudCore
import Synchronization

/// How many tickets a holder takes at a time, and how much it fetches at once: what its link brings in some seconds. The owner
/// hears of a chunk when its batch is durable, and a server lets go of a client that is slow to take in what waits for it.
final class TicketPace: Sendable {
    /// A batch is fetched in about so long.
    private static let batchTime = 3.0
    /// The owner has few more bytes under way, and must hear of some before the rest have come.
    private static let batchBytes = Double(12 << 20)
    /// Before the link is known.
    private static let first = 2
    /// Bytes below which a round costs more than a chunk does, as with pieces and what was compressed.
    private static let small = Double(320 << 10)

    let gate: PacedGate
    private let fetchesMax: Double
    /// Of what recent tickets asked for: one chunk, or an instalment of them.
    private let averageSize = Mutex<Double?>(nil)

    /// - Parameter isLinked: a fetch may wait for another holder, so a slow one is no reason to have fewer under way.
    init(time: any TimeSource, isLinked: Bool = false) {
        fetchesMax = isLinked ? 12 : 4
        let most = 4 * Limits.sealedChunkSizeMax
        gate = PacedGate(isLinked ? most...(2 * most) : Limits.sealedChunkSizeMax...most) { time.uptime }
    }

    /// Chunks to ask for at a time: about a second's worth, so that a fast and distant line never waits for a request.
    var fetchesAtOnce: Int { Int(min(fetchesMax, max(4, (gate.speed ?? 0) / Double(512 << 10)))) }

    /// Tickets to take now, at least one.
    func limit(atMost most: Int) -> Int {
        guard let speed = gate.speed, let size = averageSize.withLock({ $0 }) else { return min(most, Self.first) }
        let count = min(speed * Self.batchTime, Self.batchBytes) / max(size, 1)
        return count >= Double(most) ? most : max(1, Int(count))
    }

    /// How long tickets gather. Those of small chunks may do so for longer before the owner's memory is full.
    func pause(usually usual: Duration) -> Duration {
        averageSize.withLock { $0 ?? .infinity } < Self.small ? usual * 5 / 2 : usual
    }

    func note(_ size: Int) {
        averageSize.withLock { average in average = average.map { $0 + (Double(size) - $0) / 8 } ?? Double(size) }
    }
}
