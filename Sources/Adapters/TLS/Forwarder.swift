import Glibc
import QuloudCore
import QuloudSystem
import Synchronization

/// Forwards a TCP port to a server on loopback at a metered pace, until it is closed or released. TLS passes through.
/// A connection that asks for a link goes to the node instead, so one open port serves both.
package final class Forwarder: Sendable {
    /// Paces one direction of all metered connections together.
    package struct Meter: Sendable {
        let allowance: @Sendable () -> Int?
        let pay: @Sendable (Int) async -> Void

        /// - Parameters:
        ///   - allowance: how many bytes may pass in one round; nil while there is no limit.
        ///   - pay: gets the bytes of a round, and returns when the next one may begin.
        package init(allowance: @escaping @Sendable () -> Int?, pay: @escaping @Sendable (Int) async -> Void) {
            self.allowance = allowance
            self.pay = pay
        }
    }

    /// What the node knows of one connection, and allows it.
    package struct Pass: Sendable {
        /// Apply besides the meters that all connections share.
        let up: Meter
        let down: Meter
        let standing: @Sendable () -> Occupant.Standing

        package init(up: Meter, down: Meter, standing: @escaping @Sendable () -> Occupant.Standing) {
            self.up = up
            self.down = down
            self.standing = standing
        }
    }

    /// The closures run on the forwarder's thread.
    package struct Handlers: Sendable {
        package var isMetered: @Sendable (IPAddress) -> Bool = { _ in true }
        /// Edits the server's first bytes to a client.
        package var greeting: @Sendable ([UInt8], Endpoint) -> [UInt8] = { bytes, _ in bytes }
        /// nil while the node takes no links.
        package var links: @Sendable () -> TLSListener? = { nil }
        /// Gets the port that the server sees, and a way to end the connection. nil suits only a server that ends every
        /// connection without a login by itself.
        package var pass: @Sendable (UInt16, _ close: @escaping @Sendable () -> Void) -> Pass? = { _, _ in nil }
        /// Each takes two descriptors, and the node needs some for its own work: 300 for a holder's store alone.
        package var connectionsMax: @Sendable () -> Int = { min(4096, max(32, (DescriptorLimit.current - 768) / 2)) }
        /// Gets each connection that has made room for a new one, or nil if there was none for the new one.
        package var dropped: @Sendable (Occupant?) -> Void = { _ in }
        /// Gets an error once, until a connection is accepted again.
        package var failed: @Sendable (Errno) -> Void = { _ in }

        package init() {}
    }

    private let socket: TCPSocket
    private let control: Acceptor.Control

    /// - Parameters:
    ///   - host: as for `TLSListener`.
    ///   - up: for what the server sends; `down` is for what it receives.
    package init(
        host: String, port: UInt16, to server: Endpoint, up: Meter, down: Meter, handlers: Handlers
    ) throws(Errno) {
        DescriptorLimit.raise(to: 16_384)
        let socket = try Forwarder.bind(host: host, port: port)
        // libnats cannot limit the segments of its connections.
        try socket.limitSegments()
        let control = Acceptor.Control(poller: try Poller())
        let gates = [Gate(up, control.poller), Gate(down, control.poller)]
        try SystemThread.start { Forwarding(socket, server, gates, handlers, control).run() }
        self.socket = socket
        self.control = control
    }

    deinit { close() }

    /// Frees the port at once, and ends all connections. Safe to repeat.
    package func close() {
        control.close()
        socket.stopListening()
    }

    /// A client that is slow to take a chunk gets as long as the broker gives it.
    fileprivate static let settings = TLSSettings(acknowledgementTimeout: .seconds(120))

    private static func bind(host: String, port: UInt16) throws(Errno) -> TCPSocket {
        do throws(ListenError) {
            return try TLSListener.bind(host: host, port: port, settings).socket
        } catch {
            switch error {
            case .portInUse: throw Errno(EADDRINUSE, "bind")
            case .unknownHost: throw Errno(EADDRNOTAVAIL, "bind")
            case .failed(_, let cause): throw cause
            }
        }
    }
}

/// Stays shut from the end of a round until its meter is paid.
private final class Gate: Sendable {
    let meter: Forwarder.Meter
    private let poller: Poller
    private let isPaying = Atomic(false)
    private let payment = Mutex<Task<Void, Never>?>(nil)

    init(_ meter: Forwarder.Meter, _ poller: Poller) {
        self.meter = meter
        self.poller = poller
    }

    var isOpen: Bool { !isPaying.load(ordering: .sequentiallyConsistent) }

    func pay(_ bytes: Int) {
        isPaying.store(true, ordering: .sequentiallyConsistent)
        let task = Task { [self] in
            await meter.pay(bytes)
            isPaying.store(false, ordering: .sequentiallyConsistent)
            poller.wake()
        }
        payment.withLock { $0 = task }
    }

    /// Connections that have ended must not pile up in the queue of a limit.
    func abandon() { payment.withLock { $0 }?.cancel() }
}

/// One direction of a connection. It reads only when all that it has read is sent.
private final class Flow {
    let source: TCPSocket
    let target: TCPSocket
    let gate: Gate?
    /// Of this flow alone.
    var ownGate: Gate?
    /// The target is a client, which may be behind this machine's uplink.
    var isUpload = false
    /// Since the uplink was last told. A meter may cut a chunk into small slices.
    private var unpaced = 0
    var editFirst: (([UInt8]) -> [UInt8])?
    /// Sees the first bytes before they are read. Returns true if it has taken the source over.
    var divert: (([UInt8]) -> Bool)?
    private var pending: ArraySlice<UInt8> = []
    private(set) var isSourceOver = false
    /// The opposite flow goes on, because the target's last words may say why it left.
    private(set) var isTargetOver = false

    init(from source: TCPSocket, to target: TCPSocket, through gate: Gate?) {
        self.source = source
        self.target = target
        self.gate = gate
    }

    deinit {
        ownGate?.abandon()
        if isUpload { Uplink.shared.forget(target.number) }
    }

    var interest: (TCPSocket, Readiness) {
        guard pending.isEmpty else { return (target, Readiness(write: true)) }
        return (source, Readiness(read: !isTargetOver && (gate?.isOpen ?? true) && (ownGate?.isOpen ?? true)))
    }

    /// Call it when the source is readable.
    func isDiverted() -> Bool {
        guard let divert = divert.take(), let first = try? source.peek(atMost: 2048), divert(first) else {
            return false
        }
        isSourceOver = true
        return true
    }

    private func pace(_ bytes: Int) {
        unpaced += bytes
        guard unpaced >= Uplink.largeWrite else { return }
        unpaced = 0
        Uplink.shared.pace(target.number, isLimited: false)
    }

    /// Returns how many bytes it read.
    func advance(reading limit: Int, through space: UnsafeMutableRawBufferPointer) -> Int {
        var count = 0
        if pending.isEmpty, let start = space.baseAddress {
            let allowance = ownGate?.meter.allowance().map { max($0, Forwarding.sliceMin) }
            guard let received = try? source.receive(into: start, count: min(limit, space.count, allowance ?? .max))
            else {
                isSourceOver = true
                return 0
            }
            guard received > 0 else { return 0 }
            let bytes = [UInt8](space[..<received])
            pending = ArraySlice(editFirst?(bytes) ?? bytes)
            editFirst = nil
            count = received
            if isUpload { pace(received) }
            if allowance != nil { ownGate?.pay(received) }
        }
        let sent: Int? = pending.withUnsafeBytes { (bytes: UnsafeRawBufferPointer) -> Int? in
            guard let start = bytes.baseAddress else { return 0 }
            return try? target.send(start, count: bytes.count)
        }
        isTargetOver = sent == nil
        pending = pending.dropFirst(sent ?? pending.count)
        if pending.isEmpty { pending = [] }
        return count
    }
}

/// A client's connection, and the one to the server that carries it.
private struct Passage {
    /// The server gives up on a TLS handshake and a login within this time.
    private static let loginMax: Duration = .seconds(10)

    let flows: [Flow]
    let source: IPAddress
    let pass: Forwarder.Pass?
    let isClosed: Latest<Bool>
    let since = ContinuousClock.now

    var isOver: Bool { isClosed.value || flows.contains { $0.isSourceOver } || flows.allSatisfy { $0.isTargetOver } }

    var occupant: Occupant {
        Occupant(from: source, pass?.standing() ?? (.now - since < Self.loginMax ? .unknown : .member))
    }
}

/// The work of a forwarder's thread.
private final class Forwarding {
    /// About one packet, and enough for a whole greeting.
    static let sliceMin = 1400

    private let listener: TCPSocket
    private let server: Endpoint
    /// Up, then down.
    private let gates: [Gate]
    private let handlers: Forwarder.Handlers
    private let control: Acceptor.Control
    /// Oldest first.
    private var connections: [Passage] = []
    private var isFailing = false

    init(
        _ listener: TCPSocket, _ server: Endpoint, _ gates: [Gate], _ handlers: Forwarder.Handlers,
        _ control: Acceptor.Control
    ) {
        self.listener = listener
        self.server = server
        self.gates = gates
        self.handlers = handlers
        self.control = control
    }

    func run() {
        let space = UnsafeMutableRawBufferPointer.allocate(byteCount: 256 << 10, alignment: 1)
        defer { space.deallocate() }
        while !control.isClosed {
            do throws(Errno) {
                try turn(space)
            } catch {
                report(error)
                // After an error such as EMFILE the listener stays readable.
                usleep(50_000)
            }
        }
        listener.close()
    }

    private func turn(_ space: UnsafeMutableRawBufferPointer) throws(Errno) {
        let flows: [Flow] = connections.flatMap { $0.flows }
        let sockets: [(TCPSocket, Readiness)] = [(listener, Readiness(read: true))] + flows.map { $0.interest }
        let states = try control.poller.wait(for: sockets, until: nil)
        var ready: [Flow] = []
        for (flow, state) in zip(flows, states.dropFirst()) where state.read || state.write { ready.append(flow) }
        // A diverted socket is another thread's, so neither of its flows may touch it again.
        for taken in ready where taken.isDiverted() {
            ready.removeAll { $0 === taken || $0.target === taken.source }
        }
        for flow in ready where flow.gate == nil { _ = flow.advance(reading: space.count, through: space) }
        for gate in gates { round(of: ready.filter { $0.gate === gate }, at: gate, space) }
        connections.removeAll { $0.isOver }
        guard states[0].read, !control.isClosed else { return }
        do { try accept() } catch {
            if !control.isClosed { handlers.dropped(nil) }
            throw error
        }
    }

    /// Every connection gets an equal share, so one member's chunks do not hold up another's requests.
    private func round(of flows: [Flow], at gate: Gate, _ space: UnsafeMutableRawBufferPointer) {
        guard !flows.isEmpty else { return }
        let allowance = gate.meter.allowance()
        let slice: Int = allowance.map { max(Self.sliceMin, $0 / flows.count) } ?? space.count
        var total = 0
        for flow in flows { total += flow.advance(reading: slice, through: space) }
        if allowance != nil, total > 0 { gate.pay(total) }
    }

    private func accept() throws(Errno) {
        guard let (client, remote) = try listener.accept() else { return }
        let isMetered = handlers.isMetered(remote.ip)
        let connectionsMax = handlers.connectionsMax()
        // Members on the LAN, and the node itself, get in even if members fill the table.
        guard connections.count < connectionsMax || makeRoom() || !isMetered else {
            handlers.dropped(nil)
            return report(Errno(EMFILE, "accept more than \(connectionsMax) connections"))
        }
        let inner = try TCPSocket.connecting(to: server, Forwarder.settings)
        let up = Flow(from: inner, to: client, through: isMetered ? gates[0] : nil)
        up.isUpload = true
        TCPTuning.prepareForLoss(client.number)
        let greeting = handlers.greeting
        up.editFirst = { greeting($0, remote) }
        let down = Flow(from: client, to: inner, through: isMetered ? gates[1] : nil)
        down.divert = { [links = handlers.links] first in
            guard Forwarder.settings.asksForLink(first) else { return false }
            links()?.adopt(client, from: remote)
            return true
        }
        let port = SocketAddress.own(of: inner.number)?.port ?? 0
        let isClosed = Latest(false)
        let pass = handlers.pass(port) { [poller = control.poller] in
            isClosed.set(true)
            poller.wake()
        }
        up.ownGate = pass.map { Gate($0.up, control.poller) }
        down.ownGate = pass.map { Gate($0.down, control.poller) }
        connections.append(Passage(flows: [up, down], source: remote.ip, pass: pass, isClosed: isClosed))
        isFailing = false
    }

    /// Returns false if all connections are members'.
    private func makeRoom() -> Bool {
        let table = connections.map(\.occupant)
        guard let index = Occupant.displaced(in: table) else { return false }
        connections.remove(at: index)
        handlers.dropped(table[index])
        return true
    }

    private func report(_ error: Errno) {
        if !isFailing, !control.isClosed { handlers.failed(error) }
        isFailing = true
    }
}
