import Glibc
import QuloudSystem
import Synchronization

/// A slow, long, lossy or broken link on loopback: a TCP proxy in front of a server. All connections share its bandwidth, as
/// they share a line. Plain sockets and threads of its own: the threads that Swift's tasks run on are what is being tested.
package final class LinkProxy: Sendable {
    /// What the line is like, from now on.
    package struct Line: Sendable {
        /// Bytes in a second, from whoever connects (up) and towards them (down); `nil` is as fast as it goes.
        package var up: Int?
        package var down: Int?
        /// Each way.
        package var delay: Duration = .zero
        /// How likely it is that a piece of data gets lost, which TCP turns into a wait until it is sent again.
        package var loss = 0.0
        /// How long that takes.
        package var retransmission: Duration = .milliseconds(400)
        /// Nothing passes, and nobody is told.
        package var isBlackHole = false

        package init(up: Int? = nil, down: Int? = nil, delay: Duration = .zero, loss: Double = 0) {
            self.up = up
            self.down = down
            self.delay = delay
            self.loss = loss
        }
    }

    private struct State {
        var line: Line
        var connections: [Int: Connection] = [:]
        var next = 0
        var isClosed = false
        var sent = (up: 0, down: 0)
        /// When the line is free again, in each direction.
        var free = (up: ContinuousClock.now, down: ContinuousClock.now)
        var draw: SplitMix
    }
    private struct Connection {
        let client: Int32
        let server: Int32
        var open = 2
    }
    package struct Failure: Error {}

    /// Where to connect.
    package let port: UInt16
    private let target: UInt16
    private let listener: Int32
    private let state: Mutex<State>
    /// Small pieces, so that connections share the line and loss is spread.
    private static let piece = 4096

    /// Listens on loopback for a server on loopback.
    package init(to target: UInt16, _ line: Line = Line(), seed: UInt64 = 1) throws {
        self.target = target
        port = try NATSServerProcess.freePort()
        state = Mutex(State(line: line, draw: SplitMix(seed)))
        listener = socket(AF_INET, Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
        var one: Int32 = 1
        setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &one, socklen_t(MemoryLayout<Int32>.size))
        guard Self.with(port, { bind(listener, $0, $1) }) == 0, listen(listener, 64) == 0 else { throw Failure() }
        Self.thread { [weak self, listener] in
            while true {
                let client = accept(listener, nil, nil)
                guard client >= 0 else { return }
                guard let self else {
                    Glibc.close(client)
                    return
                }
                self.open(client)
            }
        }
    }

    deinit {
        shutdown(listener, Int32(SHUT_RDWR))
        Glibc.close(listener)
    }

    package var url: String { "nats://127.0.0.1:\(port)" }

    package func set(_ edit: (inout Line) -> Void) { state.withLock { edit(&$0.line) } }

    /// Bytes that passed so far.
    package var passed: (up: Int, down: Int) { state.withLock { ($0.sent.up, $0.sent.down) } }

    /// Resets every connection; new ones are taken.
    package func cut() {
        state.withLock { state in
            for connection in state.connections.values {
                var linger = linger(l_onoff: 1, l_linger: 0)
                for end in [connection.client, connection.server] {
                    setsockopt(end, SOL_SOCKET, SO_LINGER, &linger, socklen_t(MemoryLayout<Glibc.linger>.size))
                    shutdown(end, Int32(SHUT_RDWR))
                }
            }
        }
    }

    /// Ends it, with all its connections.
    package func close() {
        state.withLock { $0.isClosed = true }
        shutdown(listener, Int32(SHUT_RDWR))
        cut()
    }

    // MARK: Inside

    private func open(_ client: Int32) {
        let server = socket(AF_INET, Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
        // Little room on the way: what is "sent" has really gone through the line.
        var room: Int32 = 32 << 10
        for end in [client, server] {
            setsockopt(end, SOL_SOCKET, SO_SNDBUF, &room, socklen_t(MemoryLayout<Int32>.size))
            setsockopt(end, SOL_SOCKET, SO_RCVBUF, &room, socklen_t(MemoryLayout<Int32>.size))
            var one: Int32 = 1
            setsockopt(end, Int32(IPPROTO_TCP), TCP_NODELAY, &one, socklen_t(MemoryLayout<Int32>.size))
        }
        guard state.withLock({ !$0.isClosed }), Self.with(target, { connect(server, $0, $1) }) == 0 else {
            Glibc.close(client)
            Glibc.close(server)
            return
        }
        let id = state.withLock { state in
            state.next += 1
            state.connections[state.next] = Connection(client: client, server: server)
            return state.next
        }
        carry(id, from: client, to: server, isUp: true)
        carry(id, from: server, to: client, isUp: false)
    }

    /// One thread reads and holds back, another writes when the time has come: the delay takes nothing of the bandwidth.
    private func carry(_ id: Int, from source: Int32, to sink: Int32, isUp: Bool) {
        let pipe = Pieces()
        Self.thread { [self] in
            var buffer = [UInt8](repeating: 0, count: Self.piece)
            while true {
                let count = recv(source, &buffer, buffer.count, 0)
                guard count > 0, let due = pass(count, isUp: isUp) else { break }
                pipe.put(Array(buffer[..<count]), at: due.arrives)
                Self.sleep(until: due.leaves)
            }
            pipe.end()
        }
        Self.thread { [self] in
            while let (bytes, due) = pipe.take() {
                Self.sleep(until: due)
                var sent = 0
                while sent < bytes.count {
                    let count = bytes.withUnsafeBytes { buffer in
                        send(sink, buffer.baseAddress.map { $0 + sent }, bytes.count - sent, Int32(MSG_NOSIGNAL))
                    }
                    guard count > 0 else {
                        shutdown(source, Int32(SHUT_RDWR))
                        break
                    }
                    sent += count
                }
                if sent < bytes.count { break }
            }
            shutdown(sink, Int32(SHUT_WR))
            finished(id)
        }
    }

    /// Both descriptors are closed when neither direction uses them any more.
    private func finished(_ id: Int) {
        let over = state.withLock { state -> Connection? in
            state.connections[id]?.open -= 1
            guard let connection = state.connections[id], connection.open == 0 else { return nil }
            state.connections[id] = nil
            return connection
        }
        guard let over else { return }
        Glibc.close(over.client)
        Glibc.close(over.server)
    }

    /// When a piece has left the line, and when it arrives; `nil` once the proxy is closed. Waits while nothing passes.
    private func pass(_ count: Int, isUp: Bool) -> (leaves: ContinuousClock.Instant, arrives: ContinuousClock.Instant)?
    {
        while state.withLock({ $0.line.isBlackHole && !$0.isClosed }) { usleep(20_000) }
        return state.withLock { state in
            guard !state.isClosed else { return nil }
            let line = state.line
            var free = max(.now, isUp ? state.free.up : state.free.down)
            if let speed = isUp ? line.up : line.down { free += .seconds(Double(count) / Double(speed)) }
            if line.loss > 0, Double(state.draw.next() >> 11) / Double(1 << 53) < line.loss {
                free += line.retransmission
            }
            if isUp {
                state.free.up = free
                state.sent.up += count
            } else {
                state.free.down = free
                state.sent.down += count
            }
            return (free, free + line.delay)
        }
    }

    private static func sleep(until moment: ContinuousClock.Instant) {
        let (seconds, attoseconds) = max(.zero, moment - .now).components
        let microseconds = seconds * 1_000_000 + attoseconds / 1_000_000_000_000
        if microseconds > 0 { usleep(UInt32(clamping: microseconds)) }
    }

    private static func with(_ port: UInt16, _ body: (UnsafePointer<sockaddr>, socklen_t) -> Int32) -> Int32 {
        var address = NATSServerProcess.address(port)
        return withUnsafePointer(to: &address) {
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                body($0, socklen_t(MemoryLayout<sockaddr_in>.size))
            }
        }
    }

    private static func thread(_ body: @escaping @Sendable () -> Void) {
        final class Box {
            let body: @Sendable () -> Void
            init(_ body: @escaping @Sendable () -> Void) { self.body = body }
        }
        var id = pthread_t()
        let box = Unmanaged.passRetained(Box(body)).toOpaque()
        let made = pthread_create(
            &id, nil,
            { pointer in
                if let pointer { Unmanaged<Box>.fromOpaque(pointer).takeRetainedValue().body() }
                return nil
            }, box)
        guard made == 0 else { return Unmanaged<Box>.fromOpaque(box).release() }
        pthread_detach(id)
    }
}

/// What is on its way, with when it arrives: a queue between two threads.
private final class Pieces: Sendable {
    private struct State {
        var pieces: [(bytes: [UInt8], due: ContinuousClock.Instant)] = []
        var isOver = false
    }
    private let state = Mutex(State())

    func put(_ bytes: [UInt8], at due: ContinuousClock.Instant) { state.withLock { $0.pieces.append((bytes, due)) } }
    func end() { state.withLock { $0.isOver = true } }

    /// The next piece; `nil` when there are no more.
    func take() -> (bytes: [UInt8], due: ContinuousClock.Instant)? {
        while true {
            let (piece, isOver) = state.withLock { state in
                (state.pieces.isEmpty ? nil : state.pieces.removeFirst(), state.isOver)
            }
            if let piece { return piece }
            if isOver { return nil }
            usleep(500)
        }
    }
}
