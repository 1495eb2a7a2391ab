import Synchronization

/// The speed at which a node's connections send while it has an upload limit.
///
/// `RateLimit` admits whole chunks. Each would then take the whole line for a moment, and break up calls.
package final class EvenFlow: Sendable {
    private struct State {
        /// When the bytes that have left so far are paid for.
        var freeAt = Duration.zero
        var liftedUntil = Duration.zero
    }

    /// A little above the limit, so that admitted chunks never pile up behind framing and late timers.
    private static let headroom = 1.1
    /// Bytes a second. On a slower line, connections time out.
    package static let slowest = 16_384.0
    /// How much unused time a sender may make up for.
    private static let slack: Duration = .milliseconds(20)

    private let time: any TimeSource
    private let limit: @Sendable () -> Double?
    private let state = Mutex(State())

    /// - Parameter limit: as for `RateLimit`.
    package init(_ time: any TimeSource, limit: @escaping @Sendable () -> Double?) {
        self.time = time
        self.limit = limit
    }

    /// Bytes a second; nil for as fast as it goes.
    package var rate: Double? {
        guard let limit = limit(), limit > 0, time.uptime >= state.withLock({ $0.liftedUntil }) else { return nil }
        return max(limit * Self.headroom, Self.slowest)
    }

    /// For an upload that ignores the limits, and must not wait behind others.
    package func lift(for span: Duration) { state.withLock { $0.liftedUntil = time.uptime + span } }

    /// The bytes that may leave now, or else how long to wait. A sender may round the bytes up to a whole fragment.
    package func room(at rate: Double) -> (bytes: Int, wait: Duration) {
        let unused = time.uptime - state.withLock { $0.freeAt }
        guard unused >= .zero else { return (0, .zero - unused) }
        return (1 + Int(min(min(unused, Self.slack).inSeconds * rate, 1e9)), .zero)
    }

    package func spend(_ bytes: Int, at rate: Double) {
        state.withLock { $0.freeAt = max($0.freeAt, time.uptime - Self.slack) + .seconds(Double(bytes) / rate) }
    }
}
