import Glibc
import QuloudCore
import QuloudLinks
import QuloudTestKit
import Synchronization

/// A node's machine on the network of links. Its address and address book outlast its processes, which are wired as
/// the daemon's `LinkRole` wires them.
final class LinkMachine: Sendable {
    enum Role: Sendable {
        case holder, owner
        /// An owner without a daemon, which only dials.
        case command
    }

    struct Traits: Sendable {
        let role: Role
        let isBehindNAT: Bool
        let isOnLAN: Bool
        /// In bytes a second; nil takes no time.
        let speed: Double?
        /// What it does to the next holder in a chain, until the faults end.
        let chainLie: LinkFault?

        init(_ role: Role, speed: Double?, _ draw: inout Draw) {
            self.role = role
            isBehindNAT = draw.chance(0.35)
            isOnLAN = draw.chance(0.25)
            let usual: Double? = draw.chance(0.5) ? 1_000_000 : nil
            self.speed = speed ?? usual
            let lies: [LinkFault] = role == .holder && draw.chance(0.1) ? [.chainWithheld, .chainCorrupted] : []
            chainLie = draw.one(of: lies)
        }

        var text: String {
            var words = [isBehindNAT ? "behind NAT" : "reachable"]
            if let speed { words.append("\(Int(speed)) bytes a second") }
            if let chainLie { words.append(chainLie.rawValue) }
            return words.joined(separator: ", ")
        }
    }

    private struct Running: Sendable {
        let links: PeerLinks
        let carrier: WatchedCarrier
        /// `PeerLinks.run`, once the process listens.
        var keeping: Task<Void, Never>?
    }
    private struct State {
        var address: IPAddress
        var book: AddressBook
        var running: Running?
        var isOffline = false
    }

    private static let port: UInt16 = 4223

    let traits: Traits
    private let name: String
    private let keys: NodeKeys
    private let world: LinkWorld
    private let state: Mutex<State>

    init(_ name: String, keys: NodeKeys, traits: Traits, book: AddressBook, in world: LinkWorld) {
        self.name = name
        self.keys = keys
        self.traits = traits
        self.world = world
        state = Mutex(State(address: world.newAddress(isOnLAN: traits.isOnLAN), book: book))
    }

    var node: NodeID { keys.id }
    var endpoint: Endpoint { Endpoint(state.withLock(\.address), port: Self.port) }
    /// Of the process that runs now.
    var links: PeerLinks? { state.withLock { $0.running?.links } }

    /// The members that its process has a link with, as far as it knows.
    var linked: Set<NodeID> {
        var nodes: Set<NodeID> = []
        for (node, path) in links?.paths ?? [:] {
            if case .direct = path { nodes.insert(node) }
        }
        return nodes
    }

    /// Another machine with a copy of this one's disk, and so with the same key.
    func copy(named name: String) -> LinkMachine {
        world.addMachine(name, keys: keys, as: .command, book: state.withLock(\.book))
    }

    func loseDisk() { state.withLock { $0.book = AddressBook() } }

    // MARK: Processes

    /// Starts a process in the place of the one before. It accepts links only after `run`.
    func start(over connection: SimulatedConnection, clock: NodeClock) -> PeerLinks {
        stop()
        var settings = LinkSettings()
        settings.serves = { [serves = traits.role == .holder] in serves }
        settings.network = { [self] in ownNetwork }
        let book = PeerBook(state.withLock(\.book)) { [self] saved in state.withLock { $0.book = saved } }
        let carrier = WatchedCarrier(attach(), oracle: world.oracle)
        let links = PeerLinks(
            as: keys.identity, over: carrier, settings: settings, book: book, time: clock,
            entropy: world.freshEntropy(),
            note: { [world, name] note in world.log("\(name): \(note.subject) \(note.text)") })
        links.setMembers(world.roster)
        links.use(connection.exchangeAddresses)
        connection.watch { [weak links] isAway in links?.noteRelay(isAway: isAway) }
        state.withLock { $0.running = Running(links: links, carrier: carrier) }
        if world.isOver { stop() }
        return links
    }

    /// A daemon's part: accepts links, and restores those that there were.
    func run() {
        guard traits.role != .command, let running = state.withLock(\.running), running.keeping == nil else { return }
        listen(running)
        let links = running.links
        let keeping = Task { await links.run() }
        state.withLock { $0.running?.keeping = keeping }
    }

    /// - Parameter isPowerCut: its peers are not told, and keep links that are dead.
    func stop(isPowerCut: Bool = false) {
        let stopped = state.withLock { state in
            defer { state.running = nil }
            return state.running
        }
        guard let stopped else { return }
        if isPowerCut { stopped.carrier.current.powerOff() }
        stopped.carrier.stop()
        stopped.keeping?.cancel()
        stopped.links.close()
    }

    /// Until the faults end, that is a power cut every other time.
    func kill() {
        guard links != nil else { return }
        let isPowerCut = world.faults.isActive && world.draw { $0.chance(0.5) }
        if isPowerCut { world.tally.fault(LinkFault.powerCut.rawValue) }
        stop(isPowerCut: isPowerCut)
    }

    // MARK: The network

    /// The process goes on, and its links go silent for good.
    func setOffline(_ isOffline: Bool) {
        let (wasOffline, running) = state.withLock { state -> (Bool, Running?) in
            defer { state.isOffline = isOffline }
            return (state.isOffline, state.running)
        }
        guard isOffline != wasOffline, let running else { return }
        if isOffline { running.carrier.current.powerOff() } else { reattach(running) }
    }

    /// It gets another address, and its links go silent for good.
    func move() {
        guard !state.withLock(\.isOffline), let running = state.withLock(\.running) else { return }
        running.carrier.current.powerOff()
        let address = world.newAddress(isOnLAN: traits.isOnLAN)
        state.withLock { $0.address = address }
        reattach(running)
    }

    private var ownNetwork: OwnNetwork {
        let endpoint = endpoint
        return OwnNetwork(
            addresses: traits.role == .command ? [] : [.endpoint(endpoint)],
            subnets: traits.isOnLAN ? [OwnNetwork.Subnet(endpoint.ip, prefixLength: 16)] : [])
    }

    private func attach() -> SimulatedCarrier {
        let carrier = world.network.carrier(for: node, at: endpoint.ip)
        carrier.isReachable = !traits.isBehindNAT
        carrier.setRates(upload: traits.speed, download: traits.speed)
        return carrier
    }

    private func reattach(_ running: Running) {
        running.carrier.replace(with: attach())
        if running.keeping != nil { listen(running) }
        running.links.noteMove()
    }

    private func listen(_ running: Running) {
        let (links, carrier) = (running.links, running.carrier)
        carrier.current.listen(
            port: Self.port, admits: { links.admits($0) }, accepted: { links.accept(carrier.watching($0)) })
    }
}
