import QuloudCore

/// A daemon's part in hosting the broker, and what it knows of the other hosts.
package struct Hosting: Sendable {
    /// nil except on the broker host.
    package let hub: BrokerHost?
    private let coHost: @Sendable () throws(Failure) -> CoHostService?
    private let connection: any HostConnection
    private let announced: @Sendable () -> [NodeID: [String]]
    private let context: MembershipContext
    private let watch: ClusterWatch

    private var node: NodeID { context.keys.id }
    private var friends: FriendBook { context.friends }

    /// - Parameters:
    ///   - coHost: a member's side of a cluster, or why it does not run.
    ///   - announced: the members that have announced a takeover on links, with their brokers' addresses.
    package init(
        hub: BrokerHost?, coHost: @escaping @Sendable () throws(Failure) -> CoHostService?,
        connection: any HostConnection, observer: any ClusterObserver,
        announced: @escaping @Sendable () -> [NodeID: [String]], _ context: MembershipContext
    ) {
        self.hub = hub
        self.coHost = coHost
        self.connection = connection
        self.announced = announced
        self.context = context
        watch = ClusterWatch(observer, context) {
            if let hub { return await hub.cluster.service.plan }
            return await (try? coHost())?.record?.verifiedPlan
        } connectedTo: {
            connection.cluster
        }
    }

    package var cluster: ClusterService? { hub?.cluster.service }

    /// Runs until cancelled.
    package func run() async {
        await withTaskGroup(of: Void.self) { group in
            group.addTask { await hub?.run() }
            await watch.run()
        }
    }

    /// Offers this node as a co-host. Without a `host`, it follows the machine's address.
    package func offer(host: String?, port: UInt16, routePort: UInt16) async throws {
        try await member().offer(host: host, port: port, routePort: routePort)
    }

    package func withdrawOffer() async throws { try await member().withdraw() }

    private func member() throws(Failure) -> CoHostService {
        guard let coHost = try coHost() else {
            throw Failure(
                .usage, "this node is the broker host",
                hint: "run `quloud hub offer` on two other members, then `quloud hub add NAME NAME` here")
        }
        return coHost
    }

    /// - Parameter isFresh: asks the servers now, which takes a few seconds if one is off.
    package func status(isFresh: Bool) async -> HubStatus {
        if isFresh { await watch.look() }
        var status = HubStatus()
        guard let roster = friends.roster else { return status }
        let (plan, offers) = (await watch.plan, await offers())
        var first = HubStatus.Host(
            name: roster.hostName, node: roster.host, address: BrokerAddresses(listed: roster.addresses)?.main ?? "")
        first.version = await hub?.broker.version
        first.problem = hub?.cluster.problem.value
        let coHosts = plan?.coHosts ?? []
        status.hosts = [first] + coHosts.map { offers[$0.node] ?? host($0.node, at: $0.address) }
        status.offers = offers.filter { plan?.address(of: $0.key) == nil }.values.sorted { $0.name < $1.name }
        status.isHost = hub != nil || plan?.address(of: node) != nil
        if coHosts.isEmpty {
            let isWorking =
                connection.isAway == false && hub?.cluster.applied.value.name == nil && hub?.broker.isClustered != true
            status.isWorking = isWorking
            // A member that has no plan yet may be connected to a co-host.
            status.hosts[0].state = !isWorking ? .offline : hub != nil || connection.cluster == nil ? .online : .unknown
            status.loneCoHost = await cluster?.list.chosen.first.flatMap { friends.name(of: $0.node) }
        } else if let sample = await watch.last, sample.name == plan?.name {
            (status.isWorking, status.replicas) = (sample.health.isWorking, sample.health.replicas)
            for (index, node) in ([roster.host] + coHosts.map(\.node)).enumerated() {
                status.hosts[index].state = sample.states[node] ?? .unknown
            }
        }
        for index in status.hosts.indices where status.hosts[index].state == .online {
            if status.hosts[index].lacksRoute || status.hosts[index].lacksRouteFromHost {
                status.hosts[index].state = .behind
            } else {
                status.hosts[index].problem = nil
            }
        }
        status.successors = successors.compactMap { peer, addresses in
            friends.name(of: peer).map { HubStatus.Successor(name: $0, addresses: addresses) }
        }.sorted { $0.name < $1.name }
        if hub != nil, !status.successors.isEmpty { status.isReplaced = true }
        status.awaited = hub?.takeover.value?.awaited(among: roster.members).map(\.name).sorted() ?? []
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
        if let coHost = try? coHost(), let address = await coHost.record?.address {
            return [node: host(node, at: address, version: await coHost.version, problem: await coHost.problem)]
        }
        return (await cluster?.offers ?? [:]).reduce(into: [:]) { hosts, entry in
            let (node, offer) = entry
            hosts[node] = host(node, at: offer.address, version: offer.version, problem: offer.problem)
        }
    }

    private var successors: [NodeID: [String]] { hub?.successors.mapValues(\.addresses) ?? announced() }
}
