import Glibc
import QuloudSystem
import Synchronization

/// A second descriptor for the TCP socket of a libnats connection.
///
/// libnats 3.4.1 does not hand out its socket, and holds the connection's lock while a write blocks. This descriptor
/// can be inspected and shut down at any time.
final class BrokerSocket: Sendable {
    private struct Pings {
        var isUnderWay = false
        /// A PONG has proved that the server read this many bytes.
        var confirmed: UInt64 = 0
    }

    /// The server's socket address.
    let peer: [UInt8]
    private let descriptor: Int32
    private let pings = Mutex(Pings())
    private let counted = Atomic<UInt64>(0)

    /// New descriptors take the lowest free number, so the search ends long before this one.
    private static let descriptorMax: Int32 = 65_536
    /// After this many free numbers in a row, no more are in use.
    private static let gapMax: Int32 = 4096

    private init(_ descriptor: Int32, peer: [UInt8]) {
        self.descriptor = descriptor
        self.peer = peer
    }

    deinit {
        Uplink.shared.forget(descriptor)
        close(descriptor)
    }

    /// This process's connected socket with these ports.
    static func find(localPort: UInt16, peerPort: UInt16) -> BrokerSocket? {
        func peer(of descriptor: Int32) -> [UInt8]? {
            guard address(of: descriptor, isPeer: false)?.port == localPort,
                let peer = address(of: descriptor, isPeer: true), peer.port == peerPort
            else { return nil }
            return peer.bytes
        }
        guard let found = (0..<descriptorMax).first(where: { peer(of: $0) != nil }) else { return nil }
        let copy = fcntl(found, F_DUPFD_CLOEXEC, 0)
        guard copy >= 0 else { return nil }
        // The library may have closed it meanwhile, and the number may be in use again.
        guard let bytes = peer(of: copy) else {
            close(copy)
            return nil
        }
        return BrokerSocket(copy, peer: bytes)
    }

    /// Ends this process's TLS handshakes and logins with these ports on which nothing has arrived for that long.
    ///
    /// Only the library sets `SO_LINGER`, which tells its sockets from all others.
    /// - Parameter established: the local ports of the connections that have logged in.
    static func cutHandshakes(with ports: Set<UInt16>, besides established: Set<UInt16>, silentFor seconds: Int) {
        func isHandshake(_ descriptor: Int32) -> Bool {
            guard let peer = address(of: descriptor, isPeer: true), ports.contains(peer.port) else { return false }
            var (option, length) = (linger(), socklen_t(MemoryLayout<linger>.size))
            return getsockopt(descriptor, SOL_SOCKET, SO_LINGER, &option, &length) == 0 && option.l_onoff != 0
                && address(of: descriptor, isPeer: false).map { established.contains($0.port) } == false
        }
        var lastOpen: Int32 = 0
        for descriptor in 0..<descriptorMax {
            guard descriptor - lastOpen <= gapMax else { return }
            guard fcntl(descriptor, F_GETFD) >= 0 else { continue }
            lastOpen = descriptor
            guard isHandshake(descriptor) else { continue }
            let copy = fcntl(descriptor, F_DUPFD_CLOEXEC, 0)
            guard copy >= 0 else { continue }
            let socket = BrokerSocket(copy, peer: [])
            // Checked again, because the number may have been reused meanwhile.
            if isHandshake(copy), let reading = socket.reading, reading.secondsSinceHeard >= seconds { socket.cut() }
        }
    }

    var localPort: UInt16? { Self.address(of: descriptor, isPeer: false)?.port }

    /// Ends the connection: the library's reads and writes fail at once.
    func cut() { shutdown(descriptor, Int32(SHUT_RDWR)) }

    /// Makes the kernel probe the peer whenever the connection is idle. `SilenceRule` judges the outcome, so the
    /// kernel's own limit is generous.
    func keepAlive(afterSeconds idle: Int) {
        set(SOL_SOCKET, SO_KEEPALIVE, to: 1)
        set(Int32(IPPROTO_TCP), TCP_KEEPIDLE, to: Int32(idle))
        set(Int32(IPPROTO_TCP), TCP_KEEPINTVL, to: 2)
        set(Int32(IPPROTO_TCP), TCP_KEEPCNT, to: 90)
    }

    func pace() { Uplink.shared.pace(descriptor) }

    /// libnats hands over only whole messages, so the kernel's total stands in for its reads.
    func count(received total: UInt64) {
        Downlink.count(Int(clamping: total - min(total, counted.exchange(total, ordering: .relaxed))))
    }

    func prepareForLoss() { TCPTuning.prepareForLoss(descriptor) }

    /// Runs `ping`, which blocks until the PONG or a failure.
    func pinging(_ ping: () -> NATSError?) -> NATSError? {
        let before = reading?.acknowledged ?? 0
        pings.withLock { $0.isUnderWay = true }
        let error = ping()
        pings.withLock { state in
            state.isUnderWay = false
            if error == nil { state.confirmed = max(state.confirmed, before) }
        }
        return error
    }

    /// nil if the kernel does not report the byte counts.
    var reading: SocketReading? {
        // Offsets in `struct tcp_info` of linux/tcp.h; glibc's copy ends before the byte counts.
        var info = [UInt8](repeating: 0, count: 148)
        var length = socklen_t(info.count)
        guard getsockopt(descriptor, Int32(IPPROTO_TCP), TCP_INFO, &info, &length) == 0, Int(length) == info.count
        else { return nil }
        let bytes = info
        func word(_ offset: Int) -> Int {
            Int(bytes.withUnsafeBytes { $0.loadUnaligned(fromByteOffset: offset, as: UInt32.self) })
        }
        func counter(_ offset: Int) -> UInt64 {
            bytes.withUnsafeBytes { $0.loadUnaligned(fromByteOffset: offset, as: UInt64.self) }
        }
        let (probes, segmentsInFlight, unsent) = (bytes[3], word(24), word(144))
        let (sinceDataMilliseconds, sinceAckMilliseconds) = (word(52), word(56))
        let roundTripMicroseconds = word(68) + 4 * word(72)
        let state = pings.withLock { $0 }
        var result = SocketReading()
        result.acknowledged = counter(120)
        result.received = counter(128)
        result.unconfirmed = result.acknowledged - min(state.confirmed, result.acknowledged)
        result.secondsSinceHeard = min(sinceDataMilliseconds, sinceAckMilliseconds) / 1000
        result.roundTripSeconds = roundTripMicroseconds / 1_000_000
        result.isUnacknowledged = probes > 0 || segmentsInFlight > 0
        result.hasUnsent = unsent > 0
        result.isPinging = state.isUnderWay
        return result
    }

    private func set(_ level: Int32, _ option: Int32, to value: Int32) {
        var value = value
        setsockopt(descriptor, level, option, &value, socklen_t(MemoryLayout<Int32>.size))
    }

    private static func address(of descriptor: Int32, isPeer: Bool) -> (bytes: [UInt8], port: UInt16)? {
        let found = isPeer ? SocketAddress.peer(of: descriptor) : SocketAddress.own(of: descriptor)
        guard let found, let port = found.port else { return nil }
        return (found.bytes, port)
    }
}
