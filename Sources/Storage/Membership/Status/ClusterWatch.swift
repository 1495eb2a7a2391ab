import QuloudCore
import QuloudRuntime

/// Observes the servers of a cluster, so that status need not wait for one that is off. A single broker costs nothing.
actor ClusterWatch {
    struct Sample: Sendable {
        let name: String
        let health: ClusterHealth
        let states: [NodeID: ClusterHealth.State]
    }

    private let observer: any ClusterObserver
    private let context: MembershipContext
    /// The plan of a node that takes part in hosting; nil for any other member.
    private let ownPlan: @Sendable () async -> ClusterPlan?
    /// The name of the cluster that the node's roles are connected to.
    private let connectedTo: @Sendable () -> String?
    private let turn = AsyncLock()
    private var fetched: ClusterPlan?
    private(set) var last: Sample?

    init(
        _ observer: any ClusterObserver, _ context: MembershipContext,
        ownPlan: @escaping @Sendable () async -> ClusterPlan?, connectedTo: @escaping @Sendable () -> String?
    ) {
        self.observer = observer
        self.context = context
        self.ownPlan = ownPlan
        self.connectedTo = connectedTo
        if let bytes = context.state.clusterPlan.readOrDiscard(), let known = try? context.state.roster.read() {
            fetched = try? ClusterPlan.verified(bytes, by: known.fabricKey)
        }
    }

    /// nil or without co-hosts for a single broker.
    var plan: ClusterPlan? {
        get async {
            if let own = await ownPlan() { return own }
            guard let fetched, let roster = context.friends.roster else { return nil }
            let isListed = fetched.coHosts.allSatisfy { roster.addresses.contains($0.address.broker) }
            return isListed || fetched.rosterNumber > roster.number ? fetched : nil
        }
    }

    /// Runs until cancelled.
    func run() async {
        var pause: Duration
        repeat {
            await look()
            // Hosts are few, and only they need to know at once.
            pause = await ownPlan() == nil && last?.health.isWorking == true ? .seconds(30) : .seconds(3)
        } while await context.pause(pause)
        await observer.disconnect()
    }

    func look() async {
        guard (try? await turn.lock()) != nil else { return }
        defer { turn.unlock() }
        let isHost = await ownPlan() != nil
        if !isHost, let name = connectedTo(), name != fetched?.name {
            // Tried again at the next look: the broker host may be off.
            try? await fetchPlan()
        }
        guard let plan = await plan, let name = plan.name, let roster = context.friends.roster else {
            last = nil
            if connectedTo() == nil { await observer.disconnect() }
            return
        }
        // A member that missed a change of hosts still learns whether its broker works.
        let health = await observer.health(of: name, isKnown: isHost)
        var states: [NodeID: ClusterHealth.State] = [:]
        await withTaskGroup(of: (NodeID, ClusterHealth.State).self) { group in
            for node in [roster.host] + plan.coHosts.map(\.node) {
                group.addTask { (node, await self.state(of: node, at: plan.address(of: node), name, health)) }
            }
            while let (node, state) = await group.next() { states[node] = state }
        }
        if !Task.isCancelled { last = Sample(name: name, health: health, states: states) }
    }

    /// Of more than three hosts, some have no stream; and without a majority no stream answers.
    private func state(
        of node: NodeID, at address: CoHostAddress?, _ cluster: String, _ health: ClusterHealth
    ) async -> ClusterHealth.State {
        guard health.state(of: node) == .unknown else { return health.state(of: node) }
        guard let belongs = await observer.isServer(at: address?.broker, in: cluster) else { return .offline }
        return belongs && health.replicas > 1 ? .online : .behind
    }

    private func fetchPlan() async throws {
        guard let key = try context.state.roster.read()?.fabricKey else { return }
        let bytes = try await observer.askHost(ClusterPlan.request)
        fetched = try ClusterPlan.verified(bytes, by: key)
        try context.state.clusterPlan.write(bytes)
    }
}
