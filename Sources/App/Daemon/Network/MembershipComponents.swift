import QuloudConfiguration
import QuloudCore
import QuloudLinks
import QuloudMembership
import QuloudNATS
import QuloudReachability
import QuloudRuntime

/// Reads who the members are, and on a member keeps that current. Every reload restarts it, because commands such as
/// `quloud join` change its files.
struct MembershipComponent: Component {
    let name = ComponentName.membership
    let environment: NodeEnvironment
    let context: MembershipContext
    let follower: RosterFollower
    let states: ComponentStates

    func run(with configuration: Configuration, _ startup: Startup) async throws {
        let isHost = configuration.runsSharedBroker
        try await Succession.complete(isHost: isHost, context)
        try context.loadFriends(isHost: isHost, name: configuration.node.shownName)
        let isMember = configuration.fabric.broker != .embedded && environment.directory.hasJoined
        if isMember { checkLogin() }
        startup.ready()
        if isMember, environment.isDaemon {
            try await states.awaitRunning(.connection)
            await follower.run()
        }
        await untilCancelled()
    }

    /// With either file damaged, the library says only that it cannot connect.
    private func checkLogin() {
        let state = environment.directory.state
        let login = StateFile<[UInt8]>("login.nk", in: state, remedy: "ask for an invitation and join again") {
            $0.starts(with: NKeySeed.text(ofSeed: environment.keys.login).utf8) ? $0 : nil
        } encode: {
            $0
        }
        _ = try? login.read()
        _ = try? state.authority.read()
    }
}

/// A member's side of a cluster.
struct CoHostComponent: Component {
    let name = ComponentName.coHost
    let needs = [ComponentName.broker]
    let environment: NodeEnvironment
    let context: MembershipContext
    let network: NodeNetwork
    let follower: RosterFollower
    let slot: Latest<CoHostService?>

    /// The server follows the limits by itself.
    func apply(_ new: Configuration, replacing old: Configuration) -> Bool { new.broker == old.broker }

    func run(with configuration: Configuration, _ startup: Startup) async throws {
        guard let provider = network.provider.value, provider.settings.routes != nil else { return }
        let server = CoHostServer(environment, provider: provider, front: BrokerFront(network: network))
        let service = try await CoHostService(on: server, context)
        await startup.offer(service, in: slot) { await service.run { await follower.catchUp() } }
    }
}

/// The broker host's service for its members, and on every member the watch over the cluster.
struct HostingComponent: Component {
    let name = ComponentName.hosting
    let needs = [ComponentName.broker]
    let follows = [ComponentName.linkPort, .strangerDoor, .owner]
    let environment: NodeEnvironment
    let context: MembershipContext
    let network: NodeNetwork
    let owner: BrokerHost.OwnerAccess
    /// Yields when the owner role starts, whose custody log may lack changes.
    let ownerChanges: @Sendable () -> AsyncStream<Void>
    let coHost: @Sendable () throws(Failure) -> CoHostService?
    let slot: Latest<Hosting?>

    func run(with configuration: Configuration, _ startup: Startup) async throws {
        guard let provider = network.provider.value, provider.hub != nil || provider.settings.routes != nil else {
            return
        }
        let hub = try await openHost(configuration, owner: owner)
        let hosting = Hosting(
            hub: hub, coHost: coHost, connection: NetworkHostConnection(network: network, identity: provider.identity),
            observer: ClusterProbes(provider), announced: { announcedTakeovers }, context)
        let beacons = InvitationBeacons(port: await provider.port)
        await startup.offer(hosting, in: slot) {
            guard environment.isDaemon else { return }
            await withDiscardingTaskGroup { group in
                group.addTask { for await _ in ownerChanges() { await hub?.service.recordMembers() } }
                group.addTask { await hub?.record.follow { await beacons.show($0.invitations) } }
                await hosting.run()
            }
        }
        await beacons.show([])
    }

    /// nil where the broker is another node's, or for this machine alone.
    func openHost(_ configuration: Configuration, owner: BrokerHost.OwnerAccess) async throws -> BrokerHost? {
        guard let provider = network.provider.value, let identity = provider.hub, let server = provider.broker else {
            return nil
        }
        return try await BrokerHost(
            named: configuration.node.shownName, secret: identity.secret,
            of: OwnBroker(provider: provider, server: server, identity: identity),
            at: network.reachability.advertised(configuration, port: await provider.port), owner: owner,
            strangers: network.strangers.desk, context)
    }

    private var announcedTakeovers: [NodeID: [String]] {
        guard let links = network.links, !links.notices.isEmpty,
            let known = try? environment.directory.state.roster.read()
        else { return [:] }
        return links.takeovers(continuing: known.fabricKey)
    }
}

/// Announces this node's takeover.
struct TakeoverComponent: Component {
    let name = ComponentName.takeover
    let needs = [ComponentName.hosting]
    let environment: NodeEnvironment
    let context: MembershipContext
    let network: NodeNetwork
    let hosting: Latest<Hosting?>

    func run(with configuration: Configuration, _ startup: Startup) async throws {
        guard let hub = hosting.value?.hub, let takeover = try Takeover(context) else { return }
        startup.ready()
        await takeover.run(at: hub, BrokerVisits(configuration: configuration, identity: environment.keys.identity)) {
            network.links?.post(notice: $0)
            if $0 != nil { await network.links?.survey() }
        }
    }
}
