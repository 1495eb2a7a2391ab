/// Keeps a connection from filling the buffer of the household's router, which would delay all its other traffic.
///
/// The round trip above its least value is time spent in that buffer. When it exceeds the target, the bytes in flight
/// shrink to what the line delivers in the target's time. Below it they grow again.
struct SendPace: Sendable {
    /// Times are in seconds.
    struct Sample: Sendable {
        let roundTrip: Double
        /// Of the last few minutes.
        let leastRoundTrip: Double
        let bytesInFlight: Int
        /// Bytes per second that arrived lately.
        let deliveryRate: Double
    }

    static let target = 0.05
    /// What a transfer keeps when other traffic fills the buffer.
    private static let windowMin = 24_000.0

    /// nil until a buffer has filled.
    private var window: Double?
    private var base = Double.infinity

    /// The bytes per second to send at most; nil for no limit. Call it about once for each round trip.
    mutating func limit(after sample: Sample) -> Double? {
        // The recent least value would creep up with this connection's own queue. With the smallest window there is
        // none, so a longer round trip is a new route.
        base = window == Self.windowMin ? sample.leastRoundTrip : min(base, sample.leastRoundTrip)
        let inFlight = Double(sample.bytesInFlight)
        let wait = sample.roundTrip - base
        if wait > Self.target, let current = window ?? (inFlight > Self.windowMin ? inFlight : nil) {
            let fitting = sample.deliveryRate * (base + Self.target)
            window = max(Self.windowMin, min(current, fitting))
        } else if let current = window, inFlight > current / 2 {
            window = current * (1 + (Self.target - wait) / (base + Self.target) / 2)
        }
        return window.map { $0 / max(sample.roundTrip, 0.001) }
    }
}
