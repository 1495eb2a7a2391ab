import QuloudSystem

/// Decides when a link without BBR needs more connections: while it loses packets although no queue has formed, and for
/// as long as more connections make it faster. Times are in seconds.
struct WideningRule: Sendable {
    /// About one packet in a thousand.
    private static let bytesPerLoss = 1_200_000.0
    private static let gain = 1.15
    /// After a round that has added no connection.
    private static let pause = 300.0

    private var start: (reading: LinePace.Reading, at: Double)?
    private var looks = (all: 0, queueing: 0)
    private var asked: (rate: Double, strands: Int, at: Double)?

    /// Call it often while large frames wait.
    mutating func wantsMore(_ reading: LinePace.Reading, isQueueing: Bool, strands: Int, at now: Double) -> Bool {
        let begin = start ?? (reading, now)
        start = begin
        looks = (looks.all + 1, looks.queueing + (isQueueing ? 1 : 0))
        guard now - begin.at >= max(1, 6 * reading.roundTrip) else { return false }
        let isLineFull = 2 * looks.queueing > looks.all
        start = (reading, now)
        looks = (0, 0)
        let bytes = reading.delivered - begin.reading.delivered
        let losses = Double(reading.retransmissions - begin.reading.retransmissions)
        guard !isLineFull, bytes > 0, losses * Self.bytesPerLoss >= bytes else { return false }
        let rate = bytes / (now - begin.at)
        if let asked {
            let isWorthIt = strands > asked.strands ? rate >= asked.rate * Self.gain : now - asked.at >= Self.pause
            guard isWorthIt else { return false }
        }
        asked = (rate, strands, now)
        return true
    }
}
