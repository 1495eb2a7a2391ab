import QuloudCore
import QuloudCrypto
import QuloudSystem
import Synchronization

/// One attempt to connect to an endpoint.
final class Dial: Sendable {
    private let endpoint: Endpoint
    private let own: Endpoint?
    private let node: NodeID?
    private let context: TLSContext
    private let poller: Poller
    private let isCancelled = Atomic(false)

    /// - Parameter own: as in `TCPSocket.connecting`.
    init(
        _ endpoint: Endpoint, from own: Endpoint? = nil, expecting node: NodeID?, context: TLSContext
    ) throws(LinkError) {
        self.endpoint = endpoint
        self.own = own
        self.node = node
        self.context = context
        poller = try LinkError.catching(with: endpoint) { () throws(Errno) -> Poller in try Poller() }
    }

    /// Runs one of the blocking methods on a thread of its own. Returns at once when the task is cancelled.
    func run<Value: Sendable>(
        _ work: @escaping @Sendable (Dial) throws(LinkError) -> Value
    ) async throws(LinkError) -> Value {
        guard !Task.isCancelled else { throw cancelled }
        let outcome = Handoff<Result<Value, LinkError>>()
        do throws(Errno) {
            try SystemThread.start { outcome.give(Result { () throws(LinkError) -> Value in try work(self) }) }
        } catch {
            throw LinkError(error, with: endpoint)
        }
        guard let result = await outcome.value() else {
            // A link that is made all the same closes when `outcome` is released.
            isCancelled.store(true, ordering: .releasing)
            poller.wake()
            throw cancelled
        }
        return try result.get()
    }

    // MARK: Blocking

    func link() throws(LinkError) -> TLSLink {
        let (stream, peer) = try verifiedStream()
        return try TLSLink(stream, peer: peer)
    }

    func punchedLink(as role: TLSStream.Role) throws(LinkError) -> TLSLink {
        let (stream, peer) = try punchedStream(as: role)
        return try TLSLink(stream, peer: peer, isPunched: true)
    }

    /// A further connection for a link, once the peer has confirmed that it is the same link.
    func strand(as role: TLSStream.Role, joining token: Bytes32) throws(LinkError) -> TLSStream {
        let stream = try own == nil ? verifiedStream().stream : punchedStream(as: role).stream
        let deadline = ContinuousClock.now + context.settings.dialTimeout
        let join = CarrierMessage.join(token: token).encoded
        try stream.encrypt(join)
        while .now < deadline {
            try stream.flush()
            if let record = try stream.peekRecord() {
                guard record == join else { throw LinkError(.closed, "\(endpoint) expects no further connection") }
                return stream
            }
            try wait(for: [(stream.socket, Readiness(read: true, write: stream.hasOutput))], until: deadline)
        }
        throw silence
    }

    /// A router that rejects packets ends each try, until the packets of both sides cross on their way.
    private func punchedStream(as role: TLSStream.Role) throws(LinkError) -> (stream: TLSStream, peer: NodeID) {
        let deadline = ContinuousClock.now + context.settings.punchTimeout
        var triesLeft = context.settings.punchTries
        while true {
            triesLeft -= 1
            do throws(LinkError) {
                return try verifiedStream(as: role, until: deadline)
            } catch {
                guard error.kind == .refused, triesLeft > 0, .now < deadline else { throw error }
                // Uneven, or the two sides could miss each other in step.
                try wait(for: [], until: .now + context.settings.punchPause * Double.random(in: 0.5...1.5))
            }
        }
    }

    /// In TLS 1.3 the server shows its certificate first, so a wrong one never learns who dialled.
    func verifiedStream(
        as role: TLSStream.Role = .dialler, until end: ContinuousClock.Instant? = nil
    ) throws(LinkError) -> (stream: TLSStream, peer: NodeID) {
        let deadline = end ?? .now + context.settings.dialTimeout
        let stream = try TLSStream(try connect(), remote: endpoint, as: role, context: context) { [node] shown in
            node == nil || node == shown
        }
        while true {
            if let peer = try stream.advanceHandshake() { return (stream, peer) }
            guard .now < deadline else { throw silence }
            try wait(for: [(stream.socket, Readiness(read: true, write: stream.hasOutput))], until: deadline)
        }
    }

    func greeting() throws(LinkError) -> (greeting: BrokerGreeting, socket: TCPSocket) {
        let deadline = ContinuousClock.now + context.settings.dialTimeout
        let socket = try connect()
        var greeting = BrokerGreeting()
        while try !LinkError.catching(with: endpoint, { () throws(Errno) -> Bool in try greeting.read(from: socket) }) {
            guard .now < deadline else { throw silence }
            try wait(for: [(socket, Readiness(read: true))], until: deadline)
        }
        return (greeting, socket)
    }

    private var cancelled: LinkError { LinkError(.closed, "dialling \(endpoint) was cancelled") }
    private var silence: LinkError { LinkError(.silent, "\(endpoint) did not respond in time") }

    private func connect() throws(LinkError) -> TCPSocket {
        try LinkError.catching(with: endpoint) { () throws(Errno) -> TCPSocket in
            try TCPSocket.connecting(to: endpoint, from: own, context.settings)
        }
    }

    private func wait(for sockets: [(TCPSocket, Readiness)], until deadline: ContinuousClock.Instant) throws(LinkError)
    {
        _ = try LinkError.catching(with: endpoint) { () throws(Errno) -> [Readiness] in
            try poller.wait(for: sockets, until: deadline)
        }
        guard !isCancelled.load(ordering: .acquiring) else { throw cancelled }
    }
}
