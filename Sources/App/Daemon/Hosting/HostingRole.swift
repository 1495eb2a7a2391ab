import QuloudCore
import QuloudLinks
import QuloudNATS
import QuloudServices

/// A daemon's part in hosting the broker, and what it knows of the other hosts.
final class HostingRole: Hosting {
    private let directory: DataDirectory
    private let node: NodeID
    private let provider: NATSProvider
    private let friends: FriendBook
    private let hub: HubRole?
    private let coHost: CoHostRole?
    private let links: LinkRole?
    private let broker: (@Sendable () -> BrokerFacts)?
    private let watch: ClusterWatch

    /// nil where Quloud does not manage the broker's members.
    init?(
        _ directory: DataDirectory, keys: NodeKeys, network: NodeNetwork, friends: FriendBook, hub: HubRole?,
        coHost: CoHostRole?, broker: (@Sendable () -> BrokerFacts)?
    ) {
        guard network.isDaemon, let provider = network.provider, hub != nil || coHost != nil else { return nil }
        (self.directory, node, self.provider, self.friends) = (directory, keys.id, provider, friends)
        (self.hub, self.coHost, links, self.broker) = (hub, coHost, network.links, broker)
        watch = ClusterWatch(directory, as: keys.identity, provider: provider, friends: friends) {
            if let hub { await hub.cluster.service.plan } else { await coHost?.record?.verifiedPlan }
        } connectedTo: {
            broker?().cluster
        }
    }

    var cluster: ClusterService? { hub?.cluster.service }

    /// Runs until cancelled.
    /// - Parameter updateRoster: a co-host that was cut off has missed pushes, and must not go on admitting whom it did.
    func run(updateRoster: @escaping @Sendable () async -> Void) async {
        await withTaskGroup(of: Void.self) { group in
            if let coHost {
                group.addTask { await coHost.run() }
                group.addTask { for await _ in coHost.plans.stream { await updateRoster() } }
            }
            if let hub, let links { group.addTask { await hub.takeover?.announce(hub.service, over: links.links) } }
            await watch.run()
        }
    }

    func close() async { await coHost?.close() }

    func offer(host: String?, port: UInt16, routePort: UInt16) async throws {
        try await member().offer(host: host, port: port, routePort: routePort)
    }

    func withdrawOffer() async throws { try await member().withdraw() }

    private func member() throws(Failure) -> CoHostRole {
        guard let coHost else {
            throw Failure(
                .usage, "this node is the broker host",
                hint: "run `quloud hub offer` on two other members, then `quloud hub add NAME NAME` here")
        }
        return coHost
    }

    func status(isFresh: Bool) async -> HubStatus {
        if isFresh { await watch.look() }
        var status = HubStatus()
        guard let roster = friends.roster else { return status }
        let (plan, offers) = (await watch.plan, await offers())
        var first = HubStatus.Host(
            name: roster.hostName, node: roster.host, address: BrokerAddresses(listed: roster.addresses)?.main ?? "")
        (first.version, first.problem) = (
            await provider.broker?.server?.version.description, hub?.cluster.problem.value
        )
        let coHosts = plan?.coHosts ?? []
        status.hosts = [first] + coHosts.map { offers[$0.node] ?? host($0.node, at: $0.address) }
        status.offers = offers.filter { plan?.address(of: $0.key) == nil }.values.sorted { $0.name < $1.name }
        status.isHost = hub != nil || plan?.address(of: node) != nil
        if coHosts.isEmpty {
            let isWorking = broker?().isAway != true && hub?.cluster.applied.value.name == nil && !provider.isClustered
            status.isWorking = isWorking
            // A member that has no plan yet may be connected to a co-host.
            status.hosts[0].state = !isWorking ? .offline : hub != nil || broker?().cluster == nil ? .online : .unknown
            status.loneCoHost = await cluster?.list.chosen.first.flatMap { friends.name(of: $0.node) }
        } else if let sample = await watch.last, sample.name == plan?.name {
            (status.isWorking, status.replicas) = (sample.health.isWorking, sample.health.replicas)
            for (index, node) in ([roster.host] + coHosts.map(\.node)).enumerated() {
                status.hosts[index].state = sample.states[node] ?? .unknown
            }
        }
        for index in status.hosts.indices where status.hosts[index].state == .online {
            status.hosts[index].problem = nil
        }
        status.successors = successors
        status.awaited = hub?.takeover?.awaited(among: roster.members).map(\.name).sorted() ?? []
        return status
    }

    private func host(
        _ node: NodeID, at address: CoHostAddress, version: String? = nil, problem: String? = nil
    ) -> HubStatus.Host {
        var host = HubStatus.Host(name: friends.name(of: node) ?? node.short, node: node, address: address.broker)
        (host.version, host.problem) = (version, problem == "" ? nil : problem)
        return host
    }

    private func offers() async -> [NodeID: HubStatus.Host] {
        if let coHost, let address = await coHost.record?.address {
            return [node: host(node, at: address, version: await coHost.version, problem: await coHost.problem)]
        }
        return (await cluster?.offers ?? [:]).reduce(into: [:]) { hosts, entry in
            let (node, offer) = entry
            hosts[node] = host(node, at: offer.address, version: offer.version, problem: offer.problem)
        }
    }

    private var successors: [HubStatus.Successor] {
        guard let notices = links?.links.notices, !notices.isEmpty,
            let key = try? RosterFile(directory).read()?.fabricKey
        else { return [] }
        return notices.sorted { $0.key < $1.key }.compactMap { peer, heard in
            guard let name = friends.name(of: peer),
                let notice = try? TakeoverNotice.verified(heard.bytes, from: peer, continuing: key)
            else { return nil }
            // Behind a router, the successor may not know the address at which its link arrives.
            let told = notice.addresses.compactMap { HostAndPort($0, allowingPortZero: false) }
            let seen = told.first.flatMap { HostAndPort(heard.source.description, defaultPort: $0.port) }
            let usable = told.filter { address in
                IPAddress(literal: address.host)?.scope != .unusable
                    && (!address.isLoopback || heard.source.scope == .loopback)
            }
            let all = usable + [seen].compactMap(\.self).filter { !usable.contains($0) }
            return HubStatus.Successor(name: name, addresses: all.map(\.description))
        }
    }
}
