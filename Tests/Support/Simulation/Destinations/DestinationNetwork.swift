import QuloudCore
import QuloudFiles
import QuloudHolder
import QuloudLinks
import QuloudMembership
import QuloudOwner
import QuloudRuntime
import QuloudServices
import QuloudSystem
import QuloudTestKit

/// The brokers and links of one case, and all wiring of nodes to them.
final class DestinationNetwork: Sendable {
    /// What is wrong with the host that lists strangers.
    enum HostFault: Sendable {
        case slow(Duration)
        case refusing
    }

    /// One process's hold on the network.
    struct Attachment: Sendable {
        let connections: [SimulatedConnection]
        let machine: LinkMachine?

        func setOffline(_ isOffline: Bool) {
            machine?.setOffline(isOffline)
            for connection in connections { connection.setCut(isOffline) }
        }

        func end() {
            machine?.stop()
            for connection in connections { connection.setCut(true) }
        }
    }

    let stage: GreenStage
    let links: LinkWorld
    /// The account in which strangers meet.
    let openAccount: SimulatedFabric
    let listedStrangers = Latest<[NodeID]>([])
    let hostFault = Latest<HostFault?>(nil)

    init(on stage: GreenStage, isVerbose: Bool) {
        self.stage = stage
        links = LinkWorld(seed: 1, scheduler: stage.scheduler, tally: Tally(), isVerbose: isVerbose) { _, _ in }
        var rules = SimulatedFabric.Rules()
        rules.hurries = false
        openAccount = SimulatedFabric(time: stage.clock, rules: rules)
        intercept { _ in .pass }
    }

    func intercept(_ fate: @escaping @Sendable (Crossing) -> Fate) {
        stage.fabric.intercept(fate)
        openAccount.intercept(fate)
    }

    func machine(_ name: String, keys: NodeKeys, as role: LinkMachine.Role) -> LinkMachine {
        LinkMachine(name, keys: keys, traits: LinkMachine.Traits(reachable: role), book: AddressBook(), in: links)
    }

    func startOwner(
        _ node: NodeID, on machine: LinkMachine?, catalog: any OwnerCatalog, settings: OwnerSettings
    ) throws -> (OwnerContext, Attachment) {
        var settings = settings
        var connections = [stage.fabric.owner(as: node)]
        let peers = machine?.start(over: connections[0], clock: stage.clock)
        let linked = peers.map { LinkChannel(BrokerChannel(connections[0]), links: $0) }
        machine?.run()
        if !listedStrangers.value.isEmpty {
            connections.append(openAccount.owner())
            settings.strangers = makeStrangers(in: BrokerChannel(connections[1]))
        }
        let context = OwnerContext(
            keys: try GreenMachine.keys(1), catalog: catalog, fabric: connections[0], time: stage.clock,
            entropy: stage.freshEntropy(), settings: settings, ownNode: node, links: linked)
        return (context, Attachment(connections: connections, machine: machine))
    }

    func startHolder(_ peer: TestDestination, as profile: NodeProfile, on machine: LinkMachine?) -> (
        Task<Void, Never>, Attachment
    ) {
        let connection = (peer.route == .stranger ? openAccount : stage.fabric).holder(peer.id)
        var settings = HolderSettings()
        settings.profile = profile
        (settings.reserveFreeBytes, settings.isForStrangers) = (0, peer.route == .stranger)
        var fabric: any HolderFabric = connection
        if let peers = machine?.start(over: connection, clock: stage.clock) {
            fabric = LinkedHolderFabric(connection, links: peers, limits: LinkLimits.none(stage.clock))
            settings.desks = HolderSettings.desksWithLinks
        }
        let logger = stage.logger(peer.name)
        let watchdog = DiskWatchdog("/data/blobs", time: stage.clock)
        let context = HolderContext(
            keys: peer.keys, index: peer.index, heads: peer.index,
            blobs: FaultyBlobs(base: peer.blobs, faults: peer.faults, watchdog: watchdog), fabric: fabric,
            time: stage.clock,
            entropy: stage.freshEntropy(), settings: settings, isOwn: { _ in false }, witnessing: peer.witnessed,
            note: logger.noting)
        let service = HolderService(context, scrubWithin: .seconds(30 * 86_400), logger: logger)
        let work = Task { _ = await service.run {} }
        machine?.run()
        return (work, Attachment(connections: [connection], machine: machine))
    }

    func end() {
        links.end()
        openAccount.close()
    }

    private func makeStrangers(in account: BrokerChannel) -> Strangers {
        Strangers(time: stage.clock, account: account) { [friends = stage.friends] in
            friends.name(of: $0) != nil
        } askHost: { [self] () async throws(FabricError) in
            switch hostFault.value {
            case .slow(let delay): try? await stage.clock.sleep(for: delay)
            case .refusing: throw FabricError(.denied, "the host refuses this node")
            case nil: break
            }
            return listedStrangers.value
        }
    }
}

extension LinkMachine.Traits {
    fileprivate init(reachable role: LinkMachine.Role) {
        self.role = role
        (isBehindNAT, isOnLAN) = (false, false)
        (speed, chainLie) = (nil, nil)
    }
}
