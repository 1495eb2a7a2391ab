import CSSL
import Glibc
import QuloudCore
import QuloudSystem
import Synchronization

/// A non-blocking, close-on-exec TCP socket. One thread at a time owns it; others may only use `progress` and
/// `stopListening`.
final class TCPSocket: Sendable {
    private struct State {
        var isOpen = true
        var received: UInt64 = 0
        var written = 0
        var acknowledged: UInt64 = 0
    }

    /// The socket is writable while less than half of this waits in the kernel, where no small frame can overtake it.
    private static let unsentBytesMax: Int32 = 64 << 10

    let number: Int32
    private let state = Mutex(State())

    private init(_ number: Int32) { self.number = number }

    deinit { close() }

    /// Bytes received plus bytes that the other machine acknowledged.
    var progress: UInt64 {
        state.withLock { state in
            if state.isOpen { state.acknowledged = max(state.acknowledged, bytesAcknowledged()) }
            return state.received + state.acknowledged
        }
    }

    func close() {
        state.withLock { state in
            guard state.isOpen else { return }
            state.isOpen = false
            state.acknowledged = max(state.acknowledged, bytesAcknowledged())
            _ = Glibc.close(number)
        }
    }

    private func bytesAcknowledged() -> UInt64 { TCPReading(of: number).bytesAcknowledged }

    /// `inFlight` counts the bytes that the system has taken, and that have not arrived.
    var sending: (kernel: TCPReading, inFlight: Int) {
        let kernel = TCPReading(of: number)
        let missing = state.withLock { $0.written } - Int(clamping: kernel.bytesAcknowledged) - kernel.bytesAhead
        // The second bound keeps a link going on a kernel that reports nothing.
        return (kernel, max(0, min(missing, kernel.bytesOutstanding)))
    }

    private static func make(family: Int32) throws(Errno) -> TCPSocket {
        let kind = Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue) | Int32(SOCK_NONBLOCK.rawValue)
        let number = Glibc.socket(family, kind, 0)
        guard number >= 0 else { throw Errno(errno, "create a socket") }
        return TCPSocket(number)
    }

    private func setOption(_ level: Int32, _ option: Int32, to value: Int32) throws(Errno) {
        try TCPTuning.set(number, level, option, to: value)
    }
}

// MARK: - Connections

extension TCPSocket {
    /// Returns at once. Until the connection stands, `send` and `receive` move nothing; if it fails, they throw.
    /// - Parameter own: a port that `reserving` has returned.
    static func connecting(
        to endpoint: Endpoint, from own: Endpoint? = nil, _ settings: TLSSettings
    ) throws(Errno) -> TCPSocket {
        let address = SocketAddress(endpoint)
        let socket = try make(family: address.family)
        try socket.tuneForLinks(settings)
        if endpoint.ip.scope == .global { try socket.limitSegments() }
        if let own { _ = try socket.bind(to: own) }
        let code: Int32 = address.call { Glibc.connect(socket.number, $0, $1) == 0 ? 0 : errno }
        guard code == 0 || code == EINPROGRESS else { throw Errno(code, "connect") }
        return socket
    }

    /// Holds a free port, from which several connections can be made.
    static func reserving() throws(Errno) -> (socket: TCPSocket, port: UInt16) {
        let socket = try make(family: AF_INET)
        return (socket, try socket.bind(to: Endpoint(.any(isIPv6: false), port: 0)).port)
    }

    /// Before a connection is made or accepted.
    func limitSegments() throws(Errno) { try TCPTuning.limitSegments(of: number) }

    func keepLittleUnsent() { try? setOption(Int32(IPPROTO_TCP), TCP_NOTSENT_LOWAT, to: Self.unsentBytesMax / 4) }

    /// What has arrived, which stays there to be read; nil at the end of the stream.
    func peek(atMost count: Int) throws(Errno) -> [UInt8]? {
        defer { withExtendedLifetime(self) {} }
        var bytes = [UInt8](repeating: 0, count: count)
        let received = recv(number, &bytes, count, Int32(MSG_PEEK))
        guard received >= 0 || errno == EAGAIN || errno == EINTR else { throw Errno(errno, "receive") }
        return received == 0 ? nil : Array(bytes.prefix(max(0, received)))
    }

    /// Returns the endpoint with the port that the system chose, if that was 0.
    private func bind(to endpoint: Endpoint) throws(Errno) -> Endpoint {
        try setOption(SOL_SOCKET, SO_REUSEADDR, to: 1)
        let code: Int32 = SocketAddress(endpoint).call { Glibc.bind(number, $0, $1) == 0 ? 0 : errno }
        guard code == 0 else { throw Errno(code, "bind") }
        guard let bound = SocketAddress.own(of: number)?.endpoint else {
            throw Errno(errno, "get the socket's address")
        }
        return bound
    }

    /// Returns how many bytes the system took.
    func send(_ bytes: UnsafeRawPointer, count: Int) throws(Errno) -> Int {
        defer { withExtendedLifetime(self) {} }
        let sent = Glibc.send(number, bytes, count, Int32(MSG_NOSIGNAL))
        guard sent >= 0 || errno == EAGAIN || errno == EINTR else { throw Errno(errno, "send") }
        state.withLock { $0.written += max(sent, 0) }
        return max(sent, 0)
    }

    /// Returns how many bytes there were, or nil at the end of the stream.
    func receive(into space: UnsafeMutableRawPointer, count: Int) throws(Errno) -> Int? {
        let received = recv(number, space, count, 0)
        guard received >= 0 else {
            guard errno == EAGAIN || errno == EINTR else { throw Errno(errno, "receive") }
            return 0
        }
        state.withLock { $0.received += UInt64(received) }
        return received == 0 ? nil : received
    }

    func tuneForLinks(_ settings: TLSSettings) throws(Errno) {
        let tcp = Int32(IPPROTO_TCP)
        try setOption(tcp, TCP_NODELAY, to: 1)
        try setOption(tcp, TCP_NOTSENT_LOWAT, to: Self.unsentBytesMax)
        try TCPTuning.keepAlive(number)
        try setOption(tcp, TCP_USER_TIMEOUT, to: Int32(clamping: settings.acknowledgementTimeout.wholeMilliseconds))
    }
}

// MARK: - Listening

extension TCPSocket {
    /// Also returns the endpoint with the port that the system chose, if that was 0.
    static func listening(
        on endpoint: Endpoint, _ settings: TLSSettings, awaitsAddress: Bool = false
    ) throws(Errno) -> (socket: TCPSocket, endpoint: Endpoint) {
        let address = SocketAddress(endpoint)
        let socket = try make(family: address.family)
        // Accepted connections inherit these options.
        try socket.tuneForLinks(settings)
        if endpoint.ip.isIPv6 { try socket.setOption(Int32(IPPROTO_IPV6), IPV6_V6ONLY, to: 0) }
        if awaitsAddress { try socket.setOption(Int32(IPPROTO_IP), IP_FREEBIND, to: 1) }
        let bound = try socket.bind(to: endpoint)
        guard Glibc.listen(socket.number, 128) == 0 else { throw Errno(errno, "listen") }
        return (socket, bound)
    }

    /// Returns nil if no connection waits, or if the one that waited has failed.
    func accept() throws(Errno) -> (socket: TCPSocket, remote: Endpoint)? {
        var (accepted, code): (Int32, Int32) = (-1, 0)
        let address = SocketAddress.filled { target, room in
            accepted = quloud_tls_accept(number, UnsafeMutableRawPointer(target), room.pointee)
            code = errno
            return accepted
        }
        guard accepted >= 0 else {
            guard code == EAGAIN || code == EINTR || code == ECONNABORTED else { throw Errno(code, "accept") }
            return nil
        }
        let socket = TCPSocket(accepted)
        guard let remote = address?.endpoint else { return nil }
        return (socket, remote)
    }

    /// Frees the port at once, even while the owner or a forked child still has the descriptor.
    func stopListening() {
        state.withLock { state in
            if state.isOpen { _ = Glibc.shutdown(number, Int32(SHUT_RDWR)) }
        }
    }
}
