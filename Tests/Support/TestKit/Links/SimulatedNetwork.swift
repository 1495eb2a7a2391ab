internal import QuloudCore

/// The state of `SimulatedLinks`. Its methods only change it, and note in `effects` what has to happen next.
///
/// A method that removes a closure returns it. The closure may hold a link, which must not be released under the lock.
struct SimulatedNetwork: Sendable {
    enum Effect: Sendable {
        /// Start the task that carries this end's frames.
        case carry(Int)
        /// Start the task that calls this end's handlers.
        case deliver(Int)
        case taken(Promise<Void>)
        case failed(Promise<Void>, LinkError)
    }

    /// A process.
    struct Host: Hashable, Sendable {
        let number: Int
        let node: NodeID
        let address: IPAddress
        /// It runs while this is its machine's count too.
        let powerCuts: Int
    }

    struct Listener: Sendable {
        let host: Host
        let admits: @Sendable (NodeID) -> Bool
        let accepted: @Sendable (any Link) -> Void
    }

    /// One direction of a machine's line. Each link books one slice at a time, so links take turns.
    struct Line: Sendable {
        var rate: Double?
        var busyUntil: Duration = .zero
        var carried = 0

        /// Returns when the bytes are through.
        mutating func book(_ bytes: Int, from start: Duration) -> Duration {
            guard let rate else { return start }
            busyUntil = max(busyUntil, start) + Duration.seconds(Double(bytes) / rate)
            return busyUntil
        }
    }

    struct Machine: Sendable {
        var isOn = true
        var powerCuts = 0
        var isReachable = true
        var upload = Line()
        var download = Line()
        var nodes: Set<NodeID> = []
        var listeners: [UInt16: Listener] = [:]
    }

    struct Direction: Hashable, Sendable {
        let from: NodeID
        let to: NodeID
    }

    enum DialAnswer: Sendable {
        case silence
        case failure(LinkError)
        /// With the dialler's end.
        case connected(Int, Listener)
    }

    var now: Duration = .zero
    var effects: [Effect] = []
    var machines: [IPAddress: Machine] = [:]
    var names: [String: [IPAddress]] = [:]
    var dials: [SimulatedDial] = []
    var stalls: Set<Direction> = []
    /// The two ends of a link have the numbers `n` and `n ^ 1`.
    var ends: [Int: End] = [:]
    var hostCount = 0
    var linkCount = 0
    var closedHosts: Set<Host> = []
    var isClosed = false

    func isRunning(_ host: Host) -> Bool { machines[host.address]?.powerCuts == host.powerCuts }

    func isStalled(from sender: NodeID, to receiver: NodeID) -> Bool {
        stalls.contains(Direction(from: sender, to: receiver))
    }

    /// In order, so that the effects do not depend on hashing.
    private func endNumbers(where isWanted: (End) -> Bool) -> [Int] {
        ends.filter { isWanted($0.value) }.keys.sorted()
    }

    private func endNumbers(between first: NodeID, and second: NodeID) -> [Int] {
        endNumbers { Set([$0.host.node, $0.peer.node]) == Set([first, second]) }
    }

    // MARK: Machines and processes

    mutating func boot(_ node: NodeID, at address: IPAddress) -> Host {
        var machine = machines[address] ?? Machine()
        machine.isOn = true
        machine.nodes.insert(node)
        machines[address] = machine
        for end in endNumbers(where: { $0.peer.address == address }) { startCarrying(end) }
        hostCount += 1
        return Host(number: hostCount, node: node, address: address, powerCuts: machine.powerCuts)
    }

    mutating func powerOff(_ host: Host) -> [Listener] {
        guard isRunning(host), var machine = machines[host.address] else { return [] }
        let listeners = Array(machine.listeners.values)
        machine.isOn = false
        machine.powerCuts += 1
        machine.listeners = [:]
        machines[host.address] = machine
        return listeners
    }

    mutating func listen(_ listener: Listener, port: UInt16) -> Listener? {
        guard !isClosed, !closedHosts.contains(listener.host), isRunning(listener.host) else { return nil }
        let replaced = machines[listener.host.address]?.listeners[port]
        machines[listener.host.address]?.listeners[port] = listener
        return replaced
    }

    mutating func stopListening(_ host: Host) -> [Listener] {
        let listeners: [UInt16: Listener] = machines[host.address]?.listeners ?? [:]
        machines[host.address]?.listeners = listeners.filter { $0.value.host != host }
        return Array(listeners.values)
    }

    mutating func close(_ host: Host) {
        closedHosts.insert(host)
        for end in endNumbers(where: { $0.host == host }) { close(end: end) }
    }

    mutating func close() -> [Listener] {
        isClosed = true
        for end in ends.keys.sorted() { finish(end, LinkError(.closed, "the network has closed")) }
        let listeners = machines.values.flatMap { Array($0.listeners.values) }
        for address in Array(machines.keys) { machines[address]?.listeners = [:] }
        return listeners
    }

    // MARK: Dialling

    mutating func answer(_ host: Host, dialling endpoint: Endpoint, expecting node: NodeID?) -> DialAnswer {
        guard !isClosed, !closedHosts.contains(host) else {
            return .failure(LinkError(.closed, "the carrier is closed"))
        }
        guard isRunning(host), let machine = machines[endpoint.ip], machine.isOn, machine.isReachable else {
            return .silence
        }
        let listener = machine.listeners[endpoint.port]
        let targets: Set<NodeID> = listener.map { [$0.host.node] } ?? machine.nodes
        for target in targets where isStalled(from: host.node, to: target) || isStalled(from: target, to: host.node) {
            return .silence
        }
        guard let listener else { return .failure(LinkError(.refused, "nothing listens on \(endpoint)")) }
        guard node == nil || node == listener.host.node else {
            return .failure(LinkError(.wrongPeer, "\(endpoint) is not the node that was dialled"))
        }
        let end = 2 * linkCount
        linkCount += 1
        ends[end] = End(host: host, peer: listener.host)
        ends[end ^ 1] = End(host: listener.host, peer: host)
        return .connected(end, listener)
    }

    // MARK: Faults

    mutating func breakLinks(between first: NodeID, and second: NodeID) {
        for end in endNumbers(between: first, and: second) { finish(end, LinkError(.closed, "the link broke")) }
    }

    mutating func mend(between first: NodeID, and second: NodeID) {
        stalls.subtract([Direction(from: first, to: second), Direction(from: second, to: first)])
        for end in endNumbers(between: first, and: second) { startCarrying(end) }
    }
}
