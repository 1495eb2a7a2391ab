import QuloudCore
import QuloudCrypto
import QuloudMembership
import QuloudRuntime

private struct SimulatedComponent: Component {
    typealias Settings = MemberMachine.Settings

    let name: ComponentName
    var needs: [ComponentName] = []
    var follows: [ComponentName] = []
    let work: @Sendable (Settings, Startup) async throws -> Void
    var applies: @Sendable (_ new: Settings, _ old: Settings) -> Bool = { _, _ in false }

    func run(with settings: Settings, _ startup: Startup) async throws { try await work(settings, startup) }
    func apply(_ settings: Settings, replacing old: Settings) -> Bool { applies(settings, old) }
}

/// Wired as in the daemon.
extension MemberMachine {
    private var fabricSecret: SecretBytes { SecretBytes(copying: keys.id.value.bytes) }

    func components(_ context: MembershipContext) -> [any Component<Settings>] {
        let follower = RosterFollower(ports, context)
        let coHost = Latest<CoHostService?>(nil)
        let membership = SimulatedComponent(name: .membership) { [name] settings, startup in
            try await Succession.complete(isHost: settings.isHost, context)
            try context.loadFriends(isHost: settings.isHost, name: name)
            startup.ready()
            if !settings.isHost { await follower.run() }
            await untilCancelled()
        }
        let coHosting = SimulatedComponent(name: .coHost, needs: [.broker]) { [ports] settings, startup in
            guard !settings.isHost else { return }
            let service = try await CoHostService(on: ports, context)
            await startup.offer(service, in: coHost) { await service.run { await follower.catchUp() } }
        }
        let takeover = SimulatedComponent(name: .takeover, needs: [.hosting]) { [self] _, startup in
            guard let hub = hosting.value?.hub, let takeover = try Takeover(context) else { return }
            startup.ready()
            await takeover.run(at: hub, ports) { _ in }
        }
        return [membership, broker, coHosting, owner, hosting(context, coHost), takeover, holder]
    }

    private var broker: SimulatedComponent {
        SimulatedComponent(name: .broker, follows: [.membership]) { [self] settings, startup in
            guard !settings.isPortTaken else { throw Failure(.failed, "the port is taken") }
            if settings.isHost { try await startServer() }
            startup.ready()
            await untilCancelled()
            ports.brokers.servers.update { $0[address] = nil }
        } applies: { new, old in
            new.broker == old.broker && new.isHost == old.isHost && new.isPortTaken == old.isPortTaken
        }
    }

    private func startServer() async throws {
        try await stage.clock.sleep(for: stage.draw { $0.milliseconds(10...3000) })
        let list = try ports.state.members.read()?.list ?? MemberList()
        let plan = try ports.state.cluster.read()?.plan(rosterNumber: list.number, at: stage.clock.now)
        let server = SimulatedBrokers.Server(
            node: keys.id, authority: try FabricKeys(secret: fabricSecret).authorityCertificate(), cluster: plan?.name,
            members: Set(list.members.map(\.node)))
        ports.brokers.servers.update { $0[address] = server }
        serverStarts.update { $0 += 1 }
    }

    private func hosting(_ context: MembershipContext, _ coHost: Latest<CoHostService?>) -> SimulatedComponent {
        SimulatedComponent(name: .hosting, needs: [.broker], follows: [.owner]) { [self] settings, startup in
            let hub = settings.isHost ? try await openHost(context) : nil
            let running = Hosting(
                hub: hub, coHost: { coHost.value }, connection: ports, observer: ports, announced: { [:] }, context)
            await startup.offer(running, in: hosting) { await running.run() }
        }
    }

    private func openHost(_ context: MembershipContext) async throws -> BrokerHost {
        let addresses = AdvertisedAddresses(
            current: { [address] in [address] }, changes: { AsyncStream { $0.finish() } }, warning: { _ in nil })
        return try await BrokerHost(
            named: name, secret: fabricSecret, of: SimulatedHostedBroker(address: address, brokers: ports.brokers),
            at: addresses, owner: BrokerHost.OwnerAccess(), context)
    }

    private var owner: SimulatedComponent {
        SimulatedComponent(name: .owner) { [appliedLimit] settings, startup in
            appliedLimit.set(settings.limit)
            startup.ready()
            await untilCancelled()
        } applies: { [appliedLimit] new, old in
            appliedLimit.set(new.limit)
            return new.label == old.label
        }
    }

    private var holder: SimulatedComponent {
        SimulatedComponent(name: .holder) { [hasDisk] _, startup in
            if hasDisk.value { startup.ready() }
            try await hasDisk.wait { !$0 }
            throw Failure(.failed, "the disk is missing")
        }
    }
}
