import Glibc
import QuloudCore
import QuloudSystem
import Synchronization

/// The work of a listener's thread: it takes all incoming connections through their handshakes. An unverified
/// connection thus costs a descriptor and a TLS session, but no thread.
final class Acceptor {
    struct Handlers: Sendable {
        let admits: @Sendable (NodeID) -> Bool
        let accepted: @Sendable (any Link) -> Void
        let failed: @Sendable (LinkError) -> Void
    }

    /// The state that the listener shares with the thread.
    final class Control: Sendable {
        private struct State {
            var isStarted = false
            var isClosed = false
            /// Until the thread takes them.
            var handlers: Handlers?
            var arrivals: [(socket: TCPSocket, remote: Endpoint)] = []
        }

        private static let arrivalsMax = 64

        let poller: Poller
        private let state = Mutex(State())

        init(poller: Poller) { self.poller = poller }

        var isClosed: Bool { state.withLock { $0.isClosed } }

        func start(_ handlers: Handlers) {
            state.withLock { state in
                precondition(!state.isStarted, "a listener is started once")
                state.isStarted = true
                if !state.isClosed { state.handlers = handlers }
            }
            poller.wake()
        }

        func close() {
            state.withLock { $0.isClosed = true }
            poller.wake()
        }

        func takeHandlers() -> Handlers? { state.withLock { $0.handlers.take() } }

        /// A connection that was accepted on another port.
        func add(_ socket: TCPSocket, from remote: Endpoint) {
            state.withLock { state in
                if !state.isClosed, state.arrivals.count < Self.arrivalsMax { state.arrivals.append((socket, remote)) }
            }
            poller.wake()
        }

        func takeArrival() -> (socket: TCPSocket, remote: Endpoint)? {
            state.withLock { state in
                if state.arrivals.count > 1 { poller.wake() }
                return state.arrivals.isEmpty ? nil : state.arrivals.removeFirst()
            }
        }
    }

    private struct Unverified {
        let stream: TLSStream
        let deadline: ContinuousClock.Instant
    }

    /// After an error such as EMFILE the socket stays readable, and trying again at once would spin.
    private static let pause: Duration = .milliseconds(250)

    private let socket: TCPSocket
    private let context: TLSContext
    private let control: Control
    private var handlers: Handlers?
    /// Oldest first.
    private var unverified: [Unverified] = []
    private var pausedUntil: ContinuousClock.Instant?
    private var isFailing = false

    private init(_ socket: TCPSocket, _ context: TLSContext, _ control: Control) {
        self.socket = socket
        self.context = context
        self.control = control
    }

    /// Starts the thread, which owns the socket from now on.
    static func start(on socket: TCPSocket, context: TLSContext) throws(Errno) -> Control {
        let control = Control(poller: try Poller())
        try SystemThread.start { Acceptor(socket, context, control).run() }
        return control
    }

    private func run() {
        while !control.isClosed {
            if handlers == nil { handlers = control.takeHandlers() }
            do throws(Errno) {
                try turn()
            } catch {
                report(error.description)
                usleep(UInt32(Self.pause.wholeMilliseconds) * 1000)
            }
        }
        socket.close()
        // They may refer to the listener, which refers to `control`.
        _ = control.takeHandlers()
    }

    private func turn() throws(Errno) {
        let now = ContinuousClock.now
        unverified.removeAll { $0.deadline <= now }
        if let end = pausedUntil, end <= now { pausedUntil = nil }
        var sockets: [(TCPSocket, Readiness)] = [(socket, Readiness(read: handlers != nil && pausedUntil == nil))]
        for entry in unverified {
            sockets.append((entry.stream.socket, Readiness(read: true, write: entry.stream.hasOutput)))
        }
        let deadlines: [ContinuousClock.Instant?] = [unverified.first?.deadline, pausedUntil]
        let ready = try control.poller.wait(for: sockets, until: deadlines.compactMap { $0 }.min())
        guard let handlers, !control.isClosed else { return }

        var remaining: [Unverified] = []
        for (entry, state) in zip(unverified, ready.dropFirst()) {
            let isIdle = !state.read && !state.write
            if isIdle || advance(entry.stream, handlers) { remaining.append(entry) }
        }
        unverified = remaining
        // One per turn, so that a flood of connections cannot evict a handshake whose next bytes are there.
        if ready[0].read { acceptOne(handlers, from: socket.accept) }
        acceptOne(handlers, from: control.takeArrival)
    }

    /// Returns whether the handshake goes on.
    private func advance(_ stream: TLSStream, _ handlers: Handlers) -> Bool {
        let verified: NodeID?
        do throws(LinkError) {
            verified = try stream.advanceHandshake()
            if let peer = verified, context.strands.expects(peer) {
                // Only its first frame tells a link's further connection from a new link.
                guard let record = try stream.peekRecord() else { return true }
                if try context.strands.hand(stream, of: peer, beginning: record) { return false }
            }
        } catch {
            // Any machine on the internet can fail a handshake, so this is not reported.
            return false
        }
        guard let peer = verified else { return true }
        do throws(LinkError) {
            let link = try TLSLink(stream, peer: peer)
            if !control.isClosed { handlers.accepted(link) }
        } catch {
            report(error.description)
        }
        return false
    }

    private func acceptOne(_ handlers: Handlers, from next: () throws -> (socket: TCPSocket, remote: Endpoint)?) {
        do {
            guard let (connection, remote) = try next() else { return }
            try connection.tuneForLinks(context.settings)
            if let index = context.settings.evicted(from: unverified.map({ $0.stream.remote.ip }), by: remote.ip) {
                unverified.remove(at: index)
            }
            let stream = try TLSStream(
                connection, remote: remote, as: .listener, context: context, admits: handlers.admits)
            let deadline = ContinuousClock.now + context.settings.handshakeTimeout
            unverified.append(Unverified(stream: stream, deadline: deadline))
            isFailing = false
        } catch {
            pausedUntil = ContinuousClock.now + Self.pause
            report("\(error)")
        }
    }

    private func report(_ reason: String) {
        guard !isFailing, !control.isClosed else { return }
        isFailing = true
        handlers?.failed(LinkError(.closed, "cannot accept links: \(reason)"))
    }
}
