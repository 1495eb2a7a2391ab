import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudLinks
import QuloudMembership
import QuloudReachability
import QuloudRuntime
import QuloudTLS

/// Direct links to the members. It also runs where the node has none, and then gives the roles the broker alone.
struct LinksComponent: Component {
    /// What the links depend on. The roles restart when it changes.
    private struct Mode: Equatable {
        var isOn = false
        var isRescued = false
        var allowsLoopback = false
        var broker: BrokerAddress?
    }

    let name = ComponentName.links
    let follows = [ComponentName.membership]
    let environment: NodeEnvironment
    let network: NodeNetwork
    private let current = Latest(Mode())

    init(_ environment: NodeEnvironment, _ network: NodeNetwork) {
        self.environment = environment
        self.network = network
    }

    /// Without a roster, nothing tells members from strangers.
    private func mode(_ configuration: Configuration) -> Mode {
        guard environment.purpose != .command(needsFabric: false) else { return Mode() }
        let state = environment.directory.state
        let isRescued = RescuedNode.isHere(configuration, for: environment.purpose)
        let hasRoster = configuration.runsSharedBroker || state.roster.exists || state.members.exists
        return Mode(
            isOn: configuration.links.enabled && !configuration.isStranger && (isRescued || hasRoster),
            isRescued: isRescued,
            allowsLoopback: configuration.isBrokerOnLoopback && !isRescued, broker: configuration.fabric.broker)
    }

    func apply(_ new: Configuration, replacing old: Configuration) -> Bool { mode(new) == current.value }

    func run(with configuration: Configuration, _ startup: Startup) async throws {
        let mode = mode(configuration)
        current.set(mode)
        network.reachability.configure(mode.isOn ? configuration : nil)
        guard mode.isOn else {
            let transport = NodeNetwork.Transport(
                links: nil, isRescued: false, linkedOwner: nil, holder: network.holder.slot,
                limits: network.limitsWithoutLinks)
            return await startup.offer(transport, in: network.transport)
        }
        network.serves.set(environment.isDaemon && configuration.holder.enabled)
        let links = try open(configuration, mode)
        defer { links.close() }
        let transport = NodeNetwork.Transport(
            links: links, isRescued: mode.isRescued,
            linkedOwner: LinkChannel(BrokerChannel(in: network.owner.slot), links: links),
            holder: LinkedHolderFabric(network.holder.slot, links: links, limits: network.limits),
            limits: network.limits)
        let rosters = environment.friends.current.changes()
        admitMembers(to: links, mode)
        await startup.offer(transport, in: network.transport) {
            for await _ in rosters { admitMembers(to: links, mode) }
        }
    }

    private func open(_ configuration: Configuration, _ mode: Mode) throws -> PeerLinks {
        var settings = LinkSettings()
        settings.serves = { network.serves.value }
        settings.isBesideDaemon = configuration.links.isBesideDaemon
        settings.allowsLoopback = mode.allowsLoopback
        settings.relayLimits = { network.isMetered.value ? network.limits : nil }
        settings.flow = network.flow
        settings.isRefused = { network.facts?.isRefusing == true }
        settings.network = { network.reachability.own }
        settings.broker = { (environment.friends.roster?.host, network.provider.value?.brokerAddresses ?? []) }
        let identity = environment.keys.identity
        let carrier = try TLSCarrier(identity: identity)
        // A command beside its daemon borrows that one's links.
        if !settings.isBesideDaemon, !mode.allowsLoopback {
            settings.puncher = { environment.configuration.value.links.usesAllAddresses ? carrier : nil }
        }
        let links = PeerLinks(
            as: identity, over: carrier, settings: settings, book: network.peers,
            time: SystemTime(), entropy: SystemEntropy(), note: environment.logger.noting)
        links.use { (node, patience, request, accept) async throws(FabricError) in
            guard let control = network.control.value else { throw NodeNetwork.noBroker }
            return try await control.exchangeAddresses(node, patience, request, accept)
        }
        return links
    }

    private func admitMembers(to links: PeerLinks, _ mode: Mode) {
        if mode.isRescued {
            return links.setMembers(
                Dictionary(uniqueKeysWithValues: network.peers.value.rescuers.map { ($0, [.hold]) }))
        }
        guard let roster = environment.friends.roster else { return }
        let members = roster.members.map { ($0.node, $0.roles) } + [(roster.host, Set(MemberRole.allCases))]
        links.setMembers(Dictionary(members, uniquingKeysWith: { $1 }))
        endAdmissions(of: links.members)
    }

    /// A guest that has joined needs no admission, and must not fall back on it if it is removed.
    private func endAdmissions(of members: Set<NodeID>) {
        guard network.peers.value.guests.keys.contains(where: { members.contains($0) }) else { return }
        do {
            try network.peers.change { known in known.guests = known.guests.filter { !members.contains($0.key) } }
        } catch {
            environment.logger.noting(
                Note(.linkPortFailed, "cannot save that a guest has joined: \(Failure(explaining: error).message)"))
        }
    }
}
