/// Sizes a link's bytes in flight, so that they fill the line but not the router's buffer. Times are in seconds.
package struct SendWindow: Sendable {
    struct Sample: Sendable {
        let at: Double
        /// All bytes that have arrived so far.
        let delivered: Double
        let roundTrip: Double
        /// The part of the round trip that is spent in queues on the way out.
        let wait: Double
        /// The kernel sends single packets. A link sends whole fragments, and gains nothing from a smaller window.
        let isInPackets: Bool
    }

    /// The wait that a link allows itself to cause.
    package static let target = 0.04
    /// What a link keeps while other traffic fills the buffer.
    static let least = 16_384.0
    /// Bytes a second. A smaller window that still carries them will do, since `least` alone is a queue on a slow line.
    private static let leastRate = 32_768.0
    private static let first = 65_536.0
    /// Every link gets this on top, so links on one line drift towards equal shares.
    private static let share = 4096.0
    /// After so long without a queue, the line may be much faster than what it has carried.
    private static let calm = 1.0
    private static let idle = 10.0

    private(set) var size = Self.first
    /// Bytes a second that have arrived lately.
    private(set) var rate = 0.0
    /// Of about the last round trip, or of enough packets to tell the rate of a slow line.
    private var history: [Sample] = []
    private var queuedAt = -Double.infinity
    private var credit = Self.first

    /// Call it before each `room`.
    mutating func note(_ sample: Sample) {
        if let last = history.last, sample.at - last.at > Self.idle { self = SendWindow() }
        let elapsed = sample.at - (history.last?.at ?? sample.at)
        let unqueued = max(sample.roundTrip - sample.wait, 0.0001)
        // After a pause, a whole window at once would wait in the router.
        let pace = size / unqueued
        credit = min(credit + pace * elapsed, max(2 * Self.least, pace * Self.target))
        let span = max(sample.roundTrip, Self.target)
        remember(sample, for: sample.isInPackets ? max(span, time(for: 2 * Self.least)) : span)
        guard let oldest = history.first, sample.at > oldest.at else { return }
        rate = (sample.delivered - oldest.delivered) / max(span, sample.at - oldest.at)
        let fitting = rate * (unqueued + Self.target) + Self.share
        if sample.wait > Self.target / 2 { queuedAt = sample.at }
        if sample.wait > Self.target {
            // Not by the rate, which also falls when the sender pauses. Over a round trip, so that a stall costs little.
            let excess = size * (sample.wait - Self.target) / span - Self.share
            let least = sample.isInPackets ? min(Self.least, max(Self.share, Self.leastRate * span)) : Self.least
            size = max(least, size - excess * min(0.5, elapsed / span))
        } else {
            size = max(size, sample.at - queuedAt > Self.calm ? 2 * fitting : fitting)
        }
    }

    /// How long the line takes for `bytes`, within the bounds in which the window has to react.
    func time(for bytes: Double) -> Double { max(Self.target, min(0.5, bytes / max(rate, 1))) }

    /// Bytes that may leave now.
    func room(inFlight: Int) -> Int { Int(max(0, min(size - Double(inFlight), credit))) }

    mutating func spend(_ bytes: Int) { credit -= Double(bytes) }

    private mutating func remember(_ sample: Sample, for span: Double) {
        if history.count > 1, sample.at - history[history.count - 2].at < span / 16 { history.removeLast() }
        history.append(sample)
        while history.count > 2, sample.at - history[1].at >= span { history.removeFirst() }
    }
}
