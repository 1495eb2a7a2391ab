import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudNATS
import QuloudServices

/// Observes the servers of a cluster, so that status need not wait for one that is off. A single broker costs nothing.
actor ClusterWatch {
    struct Sample: Sendable {
        let name: String
        let health: ClusterHealth
        let states: [NodeID: ClusterHealth.State]
    }

    private let directory: DataDirectory
    private let identity: Ed25519.KeyPair
    private let provider: NATSProvider
    private let friends: FriendBook
    private let line: StandingConnection
    /// The plan of a node that takes part in hosting; nil for any other member.
    private let ownPlan: @Sendable () async -> ClusterPlan?
    /// The name of the cluster that the node's roles are connected to.
    private let connectedTo: @Sendable () -> String?
    private let turn = ByteGate(capacity: 1)
    private var fetched: ClusterPlan?
    private(set) var last: Sample?

    init(
        _ directory: DataDirectory, as identity: Ed25519.KeyPair, provider: NATSProvider, friends: FriendBook,
        ownPlan: @escaping @Sendable () async -> ClusterPlan?, connectedTo: @escaping @Sendable () -> String?
    ) {
        (self.directory, self.identity, self.provider, self.friends) = (directory, identity, provider, friends)
        (self.ownPlan, self.connectedTo, line) = (ownPlan, connectedTo, StandingConnection(to: provider.settings))
        // The broker host sends it again if it cannot be read.
        if let bytes = try? AtomicFile.read(Array(directory.clusterPlan.utf8), sizeMax: 8192),
            let key = try? RosterFile(directory).read()?.fabricKey
        {
            fetched = try? ClusterPlan.verified(bytes, by: key)
        }
    }

    /// nil or without co-hosts for a single broker.
    var plan: ClusterPlan? {
        get async {
            if let own = await ownPlan() { return own }
            guard let fetched, let roster = friends.roster else { return nil }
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
        } while (try? await Task.sleep(for: pause)) != nil
        await line.close()
    }

    func look() async {
        guard (try? await turn.enter(1)) != nil else { return }
        defer { turn.leave(1) }
        if let name = connectedTo(), name != fetched?.name, await ownPlan() == nil {
            // Tried again at the next look: the broker host may be off.
            try? await fetchPlan()
        }
        guard let plan = await plan, let name = plan.name, let roster = friends.roster else {
            last = nil
            if connectedTo() == nil { await line.close() }
            return
        }
        var health = ClusterHealth(streams: [])
        if let connection = try? await line.connection() {
            // A member that missed a change of hosts still learns whether its broker works.
            let expected = await ownPlan() == nil ? connection.state.server?.cluster ?? name : name
            health = await ClusterProbe.health(of: expected, over: connection)
        }
        let urls = [roster.host: provider.settings.urls.first ?? ""]
            .merging(plan.coHosts.map { ($0.node, "tls://\($0.address.broker)") }) { $1 }
        let states = await withTaskGroup(of: (NodeID, ClusterHealth.State).self) { [health] group in
            for (node, url) in urls { group.addTask { (node, await Self.state(of: node, at: url, name, health)) } }
            return await group.reduce(into: [NodeID: ClusterHealth.State]()) { $0[$1.0] = $1.1 }
        }
        if !Task.isCancelled { last = Sample(name: name, health: health, states: states) }
    }

    /// Of more than three hosts, some have no stream; and without a majority no stream answers.
    private static func state(
        of node: NodeID, at url: String, _ cluster: String, _ health: ClusterHealth
    ) async -> ClusterHealth.State {
        guard health.state(of: node) == .unknown else { return health.state(of: node) }
        guard let server = await ClusterProbe.greeting(at: url) else { return .offline }
        let isSpare = server.cluster == cluster && health.replicas > 1
        return isSpare ? .online : .behind
    }

    private func fetchPlan() async throws {
        guard let key = try RosterFile(directory).read()?.fabricKey else { return }
        let bytes = try await BrokerDoor.ask(ClusterPlan.request, as: identity, over: line.connection())
        fetched = try ClusterPlan.verified(bytes, by: key)
        try AtomicFile.write(bytes, to: Array(directory.clusterPlan.utf8), permissions: 0o600, replacing: true)
    }
}
