import Dispatch
import Glibc
import Synchronization

/// This process's uploads. It counts their bytes, and applies `LinePace` to the connections that are not links.
///
/// libnats and libcurl write by themselves, so the kernel holds their bytes back, at a rate that follows the window.
package final class Uplink: Sendable {
    private struct Connection {
        var acknowledged: UInt64
        var busyAt: Double
        let isLimited: Bool
    }

    /// The connections to one address, which share a window as the strands of a link do.
    private struct Line {
        var pace: LinePace
        var connections: [Int32: Connection] = [:]
        var delivered = 0.0
    }

    private struct State {
        var lines: [[UInt8]: Line] = [:]
        var isRunning = false
        var limit: @Sendable () -> Double? = { nil }
        var slowest = 0.0
    }

    package static let shared = Uplink()
    /// Anything smaller is a request, which fills no buffer.
    package static let largeWrite = 16_384

    private let state = Mutex(State())
    private let sent = Atomic(0)
    private let queue = DispatchQueue(label: "quloud.uplink")
    private let pacesLoopback: Bool
    /// Seconds without data after which a connection is left to the kernel again, so an idle node has no timer.
    private static let idle = 3.0

    package init(pacesLoopback: Bool = false) { self.pacesLoopback = pacesLoopback }

    /// Bytes of uploads that have left this machine.
    package var sentBytes: Int { sent.load(ordering: .relaxed) }

    /// For a link, which paces itself.
    package func count(_ bytes: Int) { sent.wrappingAdd(bytes, ordering: .relaxed) }

    /// Keeps the connections below `rate` together, but slows none down to less than `slowest`. Both are bytes a second.
    package func limit(to rate: @escaping @Sendable () -> Double?, slowest: Double) {
        state.withLock { ($0.limit, $0.slowest) = (rate, slowest) }
    }

    /// Call it with each large write, and call `forget` before the socket is closed.
    /// - Parameter isLimited: false if the caller applies the upload limit evenly itself.
    package func pace(_ socket: Int32, isLimited: Bool = true) {
        guard let address = Self.address(ofPeer: socket), pacesLoopback || !Self.isLoopback(address) else { return }
        let now = LinePace.now
        state.withLock { state in
            let known = state.lines[address]?.connections[socket]
            let acknowledged = known?.acknowledged ?? TCPReading(of: socket).bytesAcknowledged
            state.lines[address, default: Line(pace: LinePace(at: now))].connections[socket] =
                Connection(acknowledged: acknowledged, busyAt: now, isLimited: isLimited)
            // A fast line would carry a whole chunk before the first tick.
            if known == nil, isLimited, let rate = state.limit() { Self.limit(socket, to: rate) }
            guard !exchange(&state.isRunning, with: true) else { return }
            queue.async { self.tick() }
        }
    }

    /// The descriptor is not touched after this returns.
    package func forget(_ socket: Int32) {
        state.withLock { state in
            for address in Array(state.lines.keys) { state.lines[address]?.connections[socket] = nil }
        }
    }

    private func tick() {
        let now = LinePace.now
        state.withLock { state in
            let ceiling = Self.ceiling(in: state)
            state.lines = state.lines.compactMapValues { adjusted($0, below: ceiling, at: now) }
            state.isRunning = !state.lines.isEmpty
            if state.isRunning { queue.asyncAfter(deadline: .now() + SendWindow.target / 4) { self.tick() } }
        }
    }

    /// Each sending connection's share of the upload limit.
    private static func ceiling(in state: State) -> Double {
        guard let rate = state.limit() else { return .infinity }
        let sending = state.lines.values.flatMap(\.connections).count {
            $0.value.isLimited && TCPReading(of: $0.key).bytesUnsent > 0
        }
        return max(rate / Double(max(sending, 1)), state.slowest)
    }

    /// nil once all its connections are idle.
    private func adjusted(_ line: Line, below ceiling: Double, at now: Double) -> Line? {
        var line = line
        var reading = LinePace.Reading()
        var (leastRoundTrip, waiting) = (Double.infinity, 0)
        for (socket, known) in line.connections {
            let kernel = TCPReading(of: socket)
            let isBusy = kernel.bytesOutstanding > 0
            let arrived = Int(clamping: kernel.bytesAcknowledged - min(known.acknowledged, kernel.bytesAcknowledged))
            count(arrived)
            line.delivered += Double(arrived)
            reading.delivered += Double(kernel.bytesAhead)
            reading.inFlight += kernel.bytesOutstanding - kernel.bytesUnsent
            guard isBusy || now - known.busyAt < Self.idle else {
                line.connections[socket] = nil
                Self.limit(socket, to: .infinity)
                continue
            }
            line.connections[socket] = Connection(
                acknowledged: kernel.bytesAcknowledged, busyAt: isBusy ? now : known.busyAt, isLimited: known.isLimited)
            if kernel.bytesUnsent > 0 { waiting += 1 }
            // That of an idle connection is stale.
            guard isBusy || arrived > 0, kernel.roundTrip > 0 else { continue }
            reading.roundTrip = min(reading.roundTrip, kernel.roundTrip)
            leastRoundTrip = min(leastRoundTrip, kernel.leastRoundTrip)
        }
        guard reading.roundTrip.isFinite else { return line.connections.isEmpty ? nil : line }
        reading.delivered += line.delivered
        let rate = line.pace.rate(reading, leastRoundTrip: leastRoundTrip, at: now)
        for (socket, known) in line.connections {
            Self.limit(socket, to: min(rate / Double(max(waiting, 1)), known.isLimited ? ceiling : .infinity))
        }
        return line
    }

    private static func limit(_ socket: Int32, to bytesPerSecond: Double) {
        var rate = bytesPerSecond < Double(UInt32.max) ? UInt32(max(bytesPerSecond, 2048)) : .max
        setsockopt(socket, SOL_SOCKET, SO_MAX_PACING_RATE, &rate, socklen_t(MemoryLayout<UInt32>.size))
    }

    /// The 4 or 16 bytes of its IP address; nil if the socket is not connected.
    private static func address(ofPeer socket: Int32) -> [UInt8]? {
        guard let peer = SocketAddress.peer(of: socket), peer.port != nil else { return nil }
        guard peer.bytes.count >= MemoryLayout<sockaddr_in6>.size else { return Array(peer.bytes[4..<8]) }
        let address = Array(peer.bytes[8..<24])
        let isMapped = address.starts(with: [UInt8](repeating: 0, count: 10) + [255, 255])
        return isMapped ? Array(address.suffix(4)) : address
    }

    private static func isLoopback(_ address: [UInt8]) -> Bool {
        address.count == 4 ? address[0] == 127 : address == [UInt8](repeating: 0, count: 15) + [1]
    }
}
