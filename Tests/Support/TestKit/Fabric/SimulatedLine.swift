internal import QuloudCore
import Synchronization

/// What lies between one party and the broker: it carries so many bytes in a second each way, one after the other, and each
/// takes a while. It outlives connections. Questions and their answers go through a connection of their own, which shares the
/// line: nothing waits behind a chunk there but what belongs to it.
package final class SimulatedLine: Sendable {
    package enum Way: Sendable { case up, down }
    enum Stream: Int { case data, asking }

    /// What a message weighs that carries nothing, and every item of a list.
    static let wordBytes = 64

    /// Bytes in a second.
    package let speed: Double
    /// One way.
    package let delay: Duration
    private struct State {
        /// When what was given to each stream is through, by way.
        var up: [Duration] = [.zero, .zero]
        var down: [Duration] = [.zero, .zero]
        var carried = (up: 0, down: 0)
    }
    private let state = Mutex(State())

    /// - Parameters:
    ///   - speed: bytes in a second, each way.
    ///   - delay: from one end to the other.
    package init(speed: Double, delay: Duration) {
        self.speed = speed
        self.delay = delay
    }

    /// Bytes that were given to it.
    package var carried: (up: Int, down: Int) { state.withLock(\.carried) }

    /// Gives it so many bytes at `now`. Returns when they will have arrived.
    func book(_ bytes: Int, _ way: Way, on stream: Stream, now: Duration) -> Duration {
        let work = Duration.milliseconds(Int64(Double(bytes) * 1000 / speed))
        return state.withLock { state in
            let end: Duration
            switch way {
            case .up:
                state.carried.up += bytes
                end = Self.end(of: work, &state.up, stream, now)
            case .down:
                state.carried.down += bytes
                end = Self.end(of: work, &state.down, stream, now)
            }
            return end + delay
        }
    }

    /// While both streams have something to carry, each gets half.
    private static func end(
        of work: Duration, _ busy: inout [Duration], _ stream: Stream, _ now: Duration
    ) -> Duration {
        let start = max(busy[stream.rawValue], now)
        let shared = max(.zero, busy[1 - stream.rawValue] - start) / 2
        busy[stream.rawValue] = start + work + min(work, shared)
        return busy[stream.rawValue]
    }

    /// When what the broker has sent so far will have arrived.
    func isQuiet(on stream: Stream, now: Duration) -> Duration {
        state.withLock { max($0.down[stream.rawValue], now) + delay }
    }

    /// What is on its way is lost.
    func clear() { state.withLock { ($0.up, $0.down) = ([.zero, .zero], [.zero, .zero]) } }
}

/// Taking the time that the line takes. Without a line nothing takes any.
extension SimulatedConnection {
    /// Returns when so many bytes have arrived at the broker.
    func goUp(_ bytes: Int, on stream: SimulatedLine.Stream = .data, _ operation: String) async throws(FabricError) {
        guard let line else { return }
        let now = fabric.time.uptime
        try await wait(until: line.book(bytes, .up, on: stream, now: now), operation)
    }

    /// Returns when so many bytes have come from the broker.
    func comeDown(
        _ bytes: Int, on stream: SimulatedLine.Stream = .data, _ operation: String
    ) async throws(FabricError) {
        guard let line, bytes > 0 else { return }
        let now = fabric.time.uptime
        try await wait(until: line.book(bytes, .down, on: stream, now: now), operation)
    }

    /// Returns when the broker's word has come that something arrived.
    func hearBack(_ operation: String) async throws(FabricError) {
        try await comeDown(SimulatedLine.wordBytes, operation)
    }

    /// A question to the broker and its answer.
    func roundTrip(_ operation: String) async throws(FabricError) {
        try await goUp(SimulatedLine.wordBytes, operation)
        try await hearBack(operation)
    }

    /// Looks now and then whether the connection is still the same: what was on its way is lost with it.
    func wait(until moment: Duration, _ operation: String) async throws(FabricError) {
        let interruptions = interruptions
        while fabric.time.uptime < moment {
            let pause = min(moment - fabric.time.uptime, .seconds(5))
            do { try await fabric.time.sleep(for: pause) } catch {
                throw FabricError(.failed, "\(operation): cancelled")
            }
            try requireUp(operation)
            guard interruptions == self.interruptions else {
                throw FabricError(.unreachable, "\(operation): the connection was lost")
            }
        }
    }
}
