/// Estimates how long a link's packets wait in routers on their way out. Times are in seconds.
///
/// It has two upper bounds, and takes the lower. The rise of the round trip includes the way back, where
/// acknowledgements wait behind the peer's own uploads. The rise of the one-way delay includes the wait for lost packets.
struct QueueGauge: Sendable {
    /// The least recent value. It has to forget, because routes change and clocks drift.
    private struct Floor: Sendable {
        private var periods = [Double](repeating: .infinity, count: 3)
        var value: Double { min(periods[0], periods[1], periods[2]) }

        mutating func note(_ sample: Double) { periods[0] = min(periods[0], sample) }
        mutating func age() { if periods[0].isFinite { periods = [.infinity, periods[0], periods[1]] } }
    }

    private var leastRoundTrip = Floor()
    private var leastOneWay = Floor()
    /// The last two, because a single one may only show that a processor was busy.
    private var oneWays: [(delay: Double, at: Double)] = []

    /// Of the empty line; infinite until one is known.
    var baseRoundTrip: Double { leastRoundTrip.value }

    mutating func note(roundTrip: Double) { leastRoundTrip.note(roundTrip) }

    /// - Parameter oneWay: includes the unknown difference of the two clocks.
    mutating func note(oneWay: Double, at now: Double) {
        leastOneWay.note(oneWay)
        oneWays = oneWays.suffix(1) + [(oneWay, now)]
    }

    /// Call it whenever the queue is about to drain.
    mutating func age() {
        leastRoundTrip.age()
        leastOneWay.age()
    }

    func wait(roundTrip: Double, at now: Double) -> Double {
        var wait = roundTrip - baseRoundTrip
        for (delay, at) in oneWays where now - at < 1 { wait = min(wait, delay - leastOneWay.value) }
        return max(0, wait)
    }
}
