import QuloudCore
import QuloudLinks
import QuloudSystem
import QuloudTestKit
import Synchronization

/// The direct links of one seed, in either kind of world: the network, its machines and the roster.
///
/// It draws from a stream of its own, so a seed without links has the same story as if links did not exist.
final class LinkWorld: Sendable {
    private struct State {
        var members: Set<NodeID> = []
        var machines: [LinkMachine] = []
        var addresses = 0
        var isOver = false
    }

    /// Regression tests name seeds that rely on having no links, and others that rely on having them.
    private static let choiceStream: UInt64 = 30

    let scheduler: Scheduler
    let tally: Tally
    let draw: SharedDraw
    let network: SimulatedLinks
    let oracle: LinkOracle
    let faults = LinkFaults()
    private let isVerbose: Bool
    private let state = Mutex(State())

    static func exists(for seed: UInt64) -> Bool {
        var choice = Draw(seed: seed, stream: choiceStream)
        return choice.chance(0.5)
    }

    init(
        seed: UInt64, scheduler: Scheduler, tally: Tally, isVerbose: Bool,
        violate: @escaping @Sendable (Invariant, String) -> Void
    ) {
        self.scheduler = scheduler
        self.tally = tally
        self.isVerbose = isVerbose
        draw = SharedDraw(seed: seed, stream: 31)
        network = SimulatedLinks(time: NodeClock(scheduler))
        oracle = LinkOracle(tally: tally, violate: violate)
        network.intercept { [weak self] crossing in
            guard let self else { return .pass }
            return faults.fate(of: crossing, in: self)
        }
        reach(.links)
    }

    var members: Set<NodeID> { state.withLock(\.members) }
    var isOver: Bool { state.withLock(\.isOver) }
    var machines: [LinkMachine] { state.withLock(\.machines) }

    func reach(_ milestone: LinkMilestone) { tally.state(milestone.rawValue) }

    func log(_ text: @autoclosure () -> String) {
        if isVerbose { StandardStream.output.write("\(scheduler.uptime.wholeMilliseconds) ms  links: \(text())\n") }
    }

    func freshEntropy() -> SeededEntropy { SeededEntropy(seed: draw { $0.next() }) }

    // MARK: Members

    /// Admits a node. Returns its machine, or nil if it runs a version without links.
    /// - Parameter speed: of its line, in bytes a second, if that is slow.
    func join(_ name: String, keys: NodeKeys, as role: LinkMachine.Role, speed: Double? = nil) -> LinkMachine? {
        admit(keys.id)
        guard draw({ $0.chance(0.85) }) else {
            reach(.olderNode)
            log("\(name) runs a version without links")
            return nil
        }
        return addMachine(name, keys: keys, as: role, speed: speed)
    }

    func addMachine(
        _ name: String, keys: NodeKeys, as role: LinkMachine.Role, speed: Double? = nil,
        book: AddressBook = AddressBook()
    ) -> LinkMachine {
        let traits = draw { LinkMachine.Traits(role, speed: speed, &$0) }
        let machine = LinkMachine(name, keys: keys, traits: traits, book: book, in: self)
        state.withLock { $0.machines.append(machine) }
        if traits.isBehindNAT { reach(.behindNAT) }
        log("\(name) (\(keys.id.short)) is at \(machine.endpoint): \(traits.text)")
        return machine
    }

    func admit(_ node: NodeID) {
        state.withLock { _ = $0.members.insert(node) }
        pushRoster()
    }

    /// The others learn it at once. The node itself does not, and keeps trying.
    func remove(_ node: NodeID) {
        guard state.withLock({ $0.members.remove(node) }) != nil else { return }
        log("\(node.short) is removed")
        oracle.noteRemoval(of: node)
        pushRoster()
    }

    var roster: [NodeID: Set<MemberRole>] {
        Dictionary(uniqueKeysWithValues: members.sorted().map { ($0, MemberRole.usual) })
    }

    private func pushRoster() {
        let roster = roster
        for machine in machines where roster[machine.node] != nil { machine.links?.setMembers(roster) }
    }

    /// One that no machine had before.
    func newAddress(isOnLAN: Bool) -> IPAddress {
        let number = state.withLock { state in
            state.addresses += 1
            return state.addresses
        }
        let prefix: [UInt8] = isOnLAN ? [192, 168] : [198, 18]
        let host = [UInt8(truncatingIfNeeded: number >> 8), UInt8(truncatingIfNeeded: number)]
        guard let address = IPAddress(bytes: prefix + host) else { preconditionFailure("four bytes are an address") }
        return address
    }

    /// Stops every process, also those that start later.
    func end() {
        faults.calm()
        let machines = state.withLock { state in
            defer { (state.machines, state.isOver) = ([], true) }
            return state.machines
        }
        for machine in machines { machine.stop() }
        network.close()
    }
}
